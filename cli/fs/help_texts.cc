#include "cli/fs/help_texts.h"

#include <utility>

namespace jfs::cli {
namespace {

constexpr std::pair<std::string_view, std::string_view> kTexts[] = {
    {"appendToFile",
     R"(Adds local files to the end of <dst>, in the given order. Creates <dst> if there
is none. - stands for standard input; then it is the only source.
  -n  begin a new block, even if the last one has room)"},
    {"cat", R"(Prints what is in files.
  -ignoreCrc  do not check the checksums)"},
    {"checksum", R"(Prints a checksum for each file. The data servers compute it, so this is faster
than reading the file.
  -v  print the block size too
Equal files have equal checksums if their blocks are equally large. With
-D dfs.checksum.combine.mode=COMPOSITE_CRC, the blocks make no difference.)"},
    {"chgrp", R"(Gives files and directories to another group.
  -R  include everything below a directory
Owners can choose one of their own groups, superusers any group. A name has
letters, digits and - + _ . / @ only.)"},
    {"chmod", R"(Sets who can read, write and execute files and directories.
  -R         include everything below a directory
  MODE       three parts, as in u+rwX, go-w, a=r or +t:
             1. u for the owner, g for the group, o for others; a or nothing
                for all of them
             2. + adds permissions, - takes them away, = sets exactly these
             3. r read, w write, x execute, t sticky bit. X is x, but only for
                directories and for files that somebody can execute already
  OCTALMODE  three digits, such as 750, or four: 1750 sets the sticky bit,
             0750 and 750 clear it
If two MODEs are for the same class, the last one counts. The umask has no
effect. Only the owner and superusers can do this.)"},
    {"chown", R"(Changes the owner, the group or both: alice, :staff or alice:staff.
  -R  include everything below a directory
The part that you leave out does not change. Only superusers can change the
owner. A name has letters, digits and - + _ . / @ only. Upper and lower case
are different. A dot does not separate owner and group: a.b is one name.)"},
    {"concat", R"(Moves the contents of the source files to the end of the target file, in the
given order. The source files are gone afterwards.
There must be at least two source files, in the directory of the target. None
of them can be empty or have larger blocks than the target. Files that are
open for writing are refused.)"},
    {"copyFromLocal", R"(The same as -put.)"},
    {"copyToLocal", R"(The same as -get.)"},
    {"count", R"(Prints a line for each path: directories, files, bytes, path. A directory
counts itself.
  -v          print the names of the columns first
  -h          print short numbers, such as 1.5 K or 2 G (1 K is 1024)
  -q          print the quotas in front, in four columns: limit for names,
              names left, limit for bytes, bytes left
  -u          print only these four columns and the path
  -t [TYPES]  with -q or -u: print limit and rest for each storage type
              instead. TYPES is a list with commas of ssd, disk, archive,
              provided, nvdimm and ram_disk. Default: all but ram_disk
  -e          add the erasure coding policy; files are always Replicated
  -s          add four columns about what only snapshots have
  -x          leave out what only snapshots have
If there is no limit, its columns show none and inf. Only files with a storage
policy use up the limit of a storage type, and no file has one.)"},
    {"cp", R"(Copies files and directories. If there are several sources, <dst> must be a
directory.
  -f        replace files that exist
  -p        keep times, owner, group and permissions
  -p[topax] keep only these: t times, o owner and group, p permissions, a ACL,
            x extended attributes
  -d        write to <dst> directly, not to a temporary file first
  -t        number of files that are copied at the same time
  -q        accepted, but has no effect
  --resume  go on with an interrupted copy; see -help put
A path that begins with file:// is on this machine.)"},
    {"createSnapshot", R"(Takes a read-only snapshot of a directory that you own. It appears in
<snapshotDir>/.snapshot. The default name is made of the time.
A superuser must first run: nameraft snapshot allow <snapshotDir>)"},
    {"deleteSnapshot", "Deletes a snapshot of a directory that you own."},
    {"df", R"(Prints the size of each path's file system: total, used and free bytes, and
the used part in percent. Default path: /
  -h  print short numbers, such as 1.5 K or 2 G (1 K is 1024)
This is the space of the data servers.)"},
    {"du", R"(Prints how large files are: length in bytes, length times replication, path.
A directory gets a line for each entry in it, with the sum of its files.
  -s  print one line for the directory itself
  -h  print short numbers, such as 1.5 K or 2 G (1 K is 1024)
  -v  print the names of the columns first
  -x  leave out what only snapshots have)"},
    {"expunge", R"(Cleans up your trash. First it deletes old checkpoints, then it makes a new
checkpoint of what you have deleted since the last one.
  -immediate  delete the whole trash now
  -fs <path>  clean up in another namespace: jfs://NAMESPACE
A checkpoint is old after fs.trash.interval minutes. This command takes that
setting only from -D, not from the masters. Without it, all are old.)"},
    {"find", R"(Searches the given paths and everything below them, and prints what matches.
Without a path, it searches your home directory.
  -name PATTERN   match the last name of the path: * ? [a-z] [^a-z] {one,two}
  -iname PATTERN  the same, but upper and lower case are equal
  -print          print the path and a line break; the default
  -print0         print the path and a zero byte
For each path, these run from left to right until a pattern does not match. -a
and -and between them are optional. Other operators, such as -o, are refused.)"},
    {"get", R"(Copies files and directories to this machine. If there are several sources,
<localdst> must be a directory. Default: the present directory.
  -f          replace files that exist
  -p          keep times, owner, group and permissions
  -crc        write the checksums too, into a file .NAME.crc
  -ignoreCrc  do not check the checksums
  -t          number of files that are copied at the same time
  -q          accepted, but has no effect
  --resume    go on with an interrupted copy; see -help put)"},
    {"getfacl", R"(Prints owner, group and access control list (ACL). Directories can also have a
default ACL: new files and directories in them get a copy.
  -R  include everything below a directory)"},
    {"getfattr", R"(Prints extended attributes. Give -n or -d.
  -n name  print this attribute, such as user.origin
  -d       print all attributes that you can read
  -e en    how to print values: text as "hi" (default), hex as 0x6869, base64
           as 0saGk=
  -R       include everything below a directory)"},
    {"getmerge", R"(Writes files into one local file, one after the other. Of a directory, it takes
the files in it, sorted by name.
  -nl               add a line break after each file
  -skip-empty-file  but not after empty files)"},
    {"head", R"(Prints the first 1024 bytes of a file.)"},
    {"help", R"(Explains the given commands. Default: all.)"},
    {"ls", R"(Lists files, and the entries of directories. Default: your home directory,
/user/NAME.
  -C  print only the paths
  -d  list a directory itself, not its entries
  -R  include everything below a directory; no effect with -d
  -h  print short lengths, such as 1.5 K or 2 G (1 K is 1024)
  -q  print ? for characters that a terminal cannot show
  -t  newest first
  -S  longest first; no effect with -t
  -r  reverse the order
  -u  show the time of the last access, not of the last change; -t uses it too
  -e  add the erasure coding policy; files are always Replicated
The columns: type and permissions, replication, owner, group, length in bytes,
time of the last change, path. A + after the permissions means that there is
an ACL. Directories have no replication and length 0.)"},
    {"mkdir", R"(Creates directories. The parent must exist, and the directory must not.
  -p  create missing parents too, and accept directories that exist)"},
    {"moveFromLocal",
     R"(Copies local files like -put, and then deletes them here. A directory must not
exist at <dst>. -put explains the options.)"},
    {"moveToLocal", R"(Not available. It is not implemented in hadoop fs either.)"},
    {"mv", R"(Renames a file or directory, or moves it into a directory that exists. If
there are several sources, <dst> must be such a directory.
Existing files are never replaced. Another namespace as <dst> is refused.)"},
    {"put", R"(Copies local files and directories into the cluster. If there are several
sources, <dst> must be a directory. - stands for standard input.
  -f  replace files that exist
  -p  keep times, owner, group and permissions
  -l  let the data server write to its disk later; sets replication 1
  -d  write to <dst> directly, not to a temporary file first
  -t  number of files that are copied at the same time
  -q  accepted, but has no effect
  --resume  go on with an interrupted copy: do not copy files again whose
      copies have the same length and checksum, or with -p the same length
      and time. If one directory is copied, <dst> is the name of the copy,
      even if it exists
The temporary file is <dst>._COPYING_.)"},
    {"renameSnapshot", "Renames a snapshot of a directory that you own."},
    {"rm", R"(Deletes files. If the trash is on, they go to /user/NAME/.Trash/Current.
  -f          accept paths that do not exist
  -r, -R      delete directories too, with everything below them
  -skipTrash  delete at once, even if the trash is on
  -safely     ask before a path with more than 100 files is deleted, but not
              if it goes to the trash
The setting hadoop.shell.safely.delete.limit.num.files replaces the 100.)"},
    {"rmdir", R"(Deletes empty directories.
  --ignore-fail-on-non-empty  skip directories with entries, without an error)"},
    {"setfacl", R"(Changes an access control list (ACL). Give one of these:
  -m <acl_spec>     add entries, or change entries that exist
  -x <acl_spec>     remove entries; write them without permissions: user:bob
  -b                keep only the entries for owner, group and others
  -k                remove a directory's default ACL
  --set <acl_spec>  replace the ACL
You can add:
  -R                include everything below a directory
<acl_spec> is a list with commas: user:bob:r-x,default:group:staff:rwx
Entries that begin with default: are for directories; -R skips them for files.
--set replaces the default: entries if the list has any, and the other entries
if the list has any. These must include user::, group:: and other::.)"},
    {"setfattr", R"(Sets or removes an extended attribute.
  -n name   set this one. Names begin with user. or, for superusers, trusted.
  -v value  the value: plain text, text in double quotes, 0x and hexadecimal
            digits, or 0s and base64. Default: empty
  -x name   remove this one)"},
    {"setrep", R"(Sets the replication of files: 1 to 512. For a directory, it sets that of all
files below it.
  -w  wait until this many data servers can read every block. These are three,
      or all if there are fewer, so for other numbers the wait never ends
  -R  no effect: files below a directory are always included)"},
    {"stat", R"(Prints a line for each path. A format is a text with some of these:
  %n  name                         %F  "regular file" or "directory"
  %u  owner                        %g  group
  %a  permissions as digits        %A  permissions as letters
  %b  length in bytes              %o  block size in bytes
  %r  replication
  %y  time of the last change      %Y  the same in milliseconds since 1970
  %x  time of the last access      %X  the same in milliseconds since 1970
Default: %y. Dates are in UTC. -R before the format includes everything below
a directory.)"},
    {"tail", R"(Prints the last 1024 bytes of a file.
  -f  go on, and print what is added to the file
  -s  with -f: pause between two looks, in milliseconds; default: 5000)"},
    {"test", R"(Answers one question with the exit code: 0 for yes, 1 for no.
  -e  does the path exist?
  -f  is it a file?
  -d  is it a directory?
  -s  is it longer than 0 bytes?
  -z  is its length 0 bytes?
  -r  can you read it?
  -w  can you write to it?)"},
    {"text", R"(Prints files as text. Files that gzip has compressed are uncompressed.
  -ignoreCrc  do not check the checksums
SequenceFiles, Avro files and other compressions are refused.)"},
    {"touch", R"(Sets the times of the last access and the last change to now. Creates an empty
file if there is none; its directory must exist.
  -a            set only the time of the last access
  -m            set only the time of the last change
  -t TIMESTAMP  set this time: 20260131:235958, in this machine's time zone
  -c            do not create files)"},
    {"touchz", R"(Creates empty files. The directory must exist. An existing file is replaced if
it is empty, and refused if it is not.)"},
    {"truncate", R"(Shortens files to <length> bytes. Files that are shorter are refused.
  -w  wait until it is done. Nearly always it is done at once)"},
    {"usage", R"(Prints the usage lines of the given commands. Default: all.)"},
};

}  // namespace

std::string_view HelpTextOf(std::string_view command) {
  for (const auto& [name, text] : kTexts) {
    if (name == command) return text;
  }
  return "";
}

}  // namespace jfs::cli
