# shellcheck shell=bash
# Sourced by tools/disaster.sh and tools/seed_scale.sh, together with tools/hadoop_client.sh.
# Functions that write files with contents, and compare them after a recovery. The calling script
# must have a function `jindo`.

# The masters allow no smaller blocks. So a file of some megabytes has several of them.
contents_block_size=1048576

# make_contents DIRECTORY SMALL LARGE: makes a directory with files of random bytes. The LARGE files
# have four blocks, the SMALL ones have up to 50,000 bytes. One more file is empty.
make_contents() {
  local directory=$1 small=$2 large=$3 kinds=3 size count
  mkdir -p "$directory"
  : > "$directory/empty"
  for size in 1 5000 50000; do
    count=$((small / kinds))
    make_random_files "$directory/small-$size-" "$size" "$count"
    small=$((small - count)) kinds=$((kinds - 1))
  done
  make_random_files "$directory/large-" $((contents_block_size * 7 / 2)) "$large"
}
make_random_files() { head -c $(($2 * $3)) /dev/urandom | split -b "$2" -a 5 -d - "$1"; }

# copy_contents SOURCE TARGET: copies a directory and the contents of its files into the cluster.
copy_contents() { jindo fs -import "$1" "$2" --block-size "$contents_block_size" --replication 2 --timeout 4 --quiet; }

# load_contents SOURCES TARGET LOG COPIES: makes new directories SOURCES/1, SOURCES/2, ..., and copies
# each of them to TARGET. Ends after so many COPIES, or when a copy fails.
#
# After each copy it makes a mark: a directory in the cluster. All files of the copy were
# acknowledged before the mark was created. LOG gets the number of the copy, and the position of the
# mark.
load_contents() {
  local sources=$1 target=$2 log=$3 copies=$4 copy
  mkdir -p "$sources" "$log.marks/empty"
  for ((copy = 1; copy <= copies; copy++)); do
    make_contents "$sources/$copy" 20 1
    copy_contents "$sources/$copy" "$target/$copy" || return 1
    jindo fs -import --names-only "$log.marks/empty" "$target/mark-$copy" --timeout 4 --quiet --log "$log.marks/$copy" ||
      return 1
    echo "$copy $(awk '$1 == "A" && $8 == "mkdirs" { print $5 }' "$log.marks/$copy")" >> "$log"
  done
}

# read_back PATH DIRECTORY: copies a tree out of the cluster through Hadoop's own client, in one
# process. Returns 1 if a file cannot be read. Deletes files that were being written at the moment
# of the loss: until they are complete, they have another name.
read_back() {
  jindo fs -rm -f -skipTrash "$1/*._COPYING_" "$1/*/*._COPYING_" > /dev/null && hadoop fs -get -t 4 "$1" "$2"
}

# check_contents SOURCES TARGET LOG POSITION BACK: compares what load_contents has written with what
# is there after a recovery at POSITION (lineage:sequence). Reads it into the new directory BACK.
# Prints what is wrong, and then the numbers. Returns 1 if something is wrong.
check_contents() {
  local sources=$1 target=$2 log=$3 back=$5 end source copy mark before=0 wrong=0 lost=0 differences
  end=$(((${4%%:*} << 48) + ${4##*:}))
  read_back "$target" "$back" || {
    echo "not all files in $target can be read"
    wrong=1
  }
  # In the order of the copies.
  while read -r copy; do
    source=$sources/$copy
    mark=$(awk -v copy="$copy" '$1 == copy { print $2 }' "$log")
    if ((before > end)) && [[ -e $back/$copy ]]; then
      echo "$target/$copy is there, but was created after $4"
      wrong=1
    fi
    mkdir -p "$back/$copy"
    differences=$(diff -r --brief "$source" "$back/$copy") || true
    if [[ -z $mark ]] || ((mark > end)); then
      # Not all files were acknowledged up to the position. So some may be missing, but none may be
      # different.
      lost=$((lost + $(grep -c "^Only in $source" <<< "$differences" || true)))
      differences=$(grep -v "^Only in $source" <<< "$differences") || true
    fi
    if [[ -n $differences ]]; then
      echo "$differences"
      wrong=1
    fi
    before=${mark:-$before}
  done < <(find "$sources" -mindepth 1 -maxdepth 1 -printf '%f\n' | sort -n)
  find "$back" -type f -printf '%s\n' |
    awk -v lost="$lost" '{ bytes += $1 } END { printf "read %d files with %.0f bytes, %d files are not there and were not promised\n", NR, bytes, lost }'
  return "$wrong"
}
