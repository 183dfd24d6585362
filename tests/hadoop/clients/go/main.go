// A session of colinmarc/hdfs, the Go client; ../README.md says what it prints.
//
//	clients ADDRESSES DIRECTORY
package main

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"
	"time"

	"github.com/colinmarc/hdfs/v2"
)

var failed = false

func step(what string, err error) {
	if err != nil {
		failed = true
		fmt.Printf("FAILED %s: %v\n", what, err)
		return
	}
	fmt.Printf("ok %s\n", what)
}

// expect turns two values that are not equal into an error.
func expect[T comparable](found, wanted T, err error) error {
	if err == nil && found != wanted {
		err = fmt.Errorf("is %v, not %v", found, wanted)
	}
	return err
}

// refused turns the wrong error, or none, into one.
func refused(err, wanted error) error {
	if errors.Is(err, wanted) {
		return nil
	}
	return fmt.Errorf("should be refused with %v, but: %v", wanted, err)
}

func names(entries []os.FileInfo) string {
	var out []string
	for _, entry := range entries {
		out = append(out, entry.Name())
	}
	return strings.Join(out, " ")
}

// The servers refuse smaller blocks.
const blockSize = 1 << 20

// lines returns the numbers from first to last, one a line.
func lines(first, last int) []byte {
	var out bytes.Buffer
	for i := first; i <= last; i++ {
		fmt.Fprintln(&out, i)
	}
	return out.Bytes()
}

// closes waits as the client's documentation says: HDFS may need a moment to know that the last block is written.
func closes(writer *hdfs.FileWriter) error {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		err := writer.Close()
		if !hdfs.IsErrReplicating(err) || time.Now().After(deadline) {
			return err
		}
	}
}

// write writes the pieces, and closes the file. Between two pieces it flushes.
func write(writer *hdfs.FileWriter, err error, pieces ...[]byte) error {
	for i, piece := range pieces {
		if err == nil && i > 0 {
			err = writer.Flush()
		}
		if err == nil {
			_, err = writer.Write(piece)
		}
	}
	if err != nil {
		return err
	}
	return closes(writer)
}

// has compares the contents of a file.
func has(client *hdfs.Client, name string, wanted []byte) error {
	found, err := client.ReadFile(name)
	if err == nil && !bytes.Equal(found, wanted) {
		err = fmt.Errorf("%s has %d bytes that are not the %d bytes wanted", name, len(found), len(wanted))
	}
	return err
}

// reads reads what contents has written.
func reads(client *hdfs.Client, when, directory string) {
	at := func(name string) string { return path.Join(directory, name) }
	do := func(what string, err error) { step(when+": "+what, err) }

	do("read", has(client, at("small"), lines(1, 100)))
	do("read three blocks", has(client, at("long"), lines(1, 400000)))
	reader, err := client.Open(at("long"))
	if err != nil {
		do("open", err)
		return
	}
	part := make([]byte, 1000)
	_, err = reader.ReadAt(part, blockSize-500)
	do("read across the end of a block", expect(string(part), string(lines(1, 400000)[blockSize-500:blockSize+500]), err))
	// What Hadoop's own client says for this file.
	checksum, err := reader.Checksum()
	do("checksum", expect(hex.EncodeToString(checksum), "f3cf6c0d15be93d29e2af84d62b057b4", err))
	do("close", reader.Close())
}

// contents writes files with contents below a directory that is there, and reads them.
func contents(client *hdfs.Client, when, directory string) {
	at := func(name string) string { return path.Join(directory, name) }
	do := func(what string, err error) { step(when+": "+what, err) }
	create := func(name string) (*hdfs.FileWriter, error) { return client.CreateFile(at(name), 2, blockSize, 0644) }

	writer, err := create("small")
	do("write", write(writer, err, lines(1, 100)))
	writer, err = create("long")
	do("write three blocks", write(writer, err, lines(1, 50000), lines(50001, 50001), lines(50002, 400000)))
	reads(client, when, directory)

	all := lines(1, 400000)
	writer, err = create("growing")
	do("write, to append", write(writer, err, all[:1000]))
	writer, err = client.Append(at("growing"))
	do("append to a block", write(writer, err, all[1000:1700], all[1700:5000]))
	do("read what was appended", has(client, at("growing"), all[:5000]))
	writer, err = client.Append(at("growing"))
	do("append until the block is full", write(writer, err, all[5000:blockSize]))
	writer, err = client.Append(at("growing"))
	do("append after a full block", write(writer, err, all[blockSize:2000000]))
	do("read all", has(client, at("growing"), all[:2000000]))
	// HDFS would need a while to cut inside a block.
	done, err := client.Truncate(at("growing"), blockSize)
	do("truncate to one block", expect(done, true, err))
	do("read one block", has(client, at("growing"), all[:blockSize]))
}

// steps makes one half of the session below a directory of its own.
func steps(client *hdfs.Client, half, directory string) {
	at := func(name string) string { return path.Join(directory, name) }
	do := func(what string, err error) { step(half+": "+what, err) }

	do("mkdir -p", client.MkdirAll(at("a/b/c"), 0755))
	do("mkdir of what is there", refused(client.Mkdir(at("a"), 0755), os.ErrExist))
	do("mkdir without parent", refused(client.Mkdir(at("no/d"), 0755), os.ErrNotExist))
	do("empty file", client.CreateEmptyFile(at("a/file")))
	do("file that is there", refused(client.CreateEmptyFile(at("a/file")), os.ErrExist))
	info, err := client.Stat(at("a/file"))
	if err == nil {
		err = expect(fmt.Sprint(info.Size(), info.IsDir()), "0 false", nil)
	}
	do("stat", err)
	_, err = client.Stat(at("a/nothing"))
	do("stat of nothing", refused(err, os.ErrNotExist))
	for i := 0; i < 30; i++ {
		if err = client.Mkdir(at(fmt.Sprintf("a/b/%02d", i)), 0700); err != nil {
			break
		}
	}
	do("thirty directories", err)
	entries, err := client.ReadDir(at("a/b"))
	do("list", expect(len(entries), 31, err))
	do("rename", client.Rename(at("a/file"), at("a/b/moved")))
	_, err = client.Stat(at("a/file"))
	do("the old name is gone", refused(err, os.ErrNotExist))
	entries, err = client.ReadDir(at("a"))
	do("list after rename", expect(names(entries), "b", err))
	do("chmod", client.Chmod(at("a/b/moved"), 0640))
	info, err = client.Stat(at("a/b/moved"))
	if err == nil {
		err = expect(info.Mode().Perm(), 0640, nil)
	}
	do("mode", err)
	do("chown", client.Chown(at("a/b/moved"), "alice", "staff"))
	info, err = client.Stat(at("a/b/moved"))
	if err == nil {
		status := info.(*hdfs.FileInfo)
		err = expect(status.Owner()+":"+status.OwnerGroup(), "alice:staff", nil)
	}
	do("owner", err)
	when := time.Unix(1500000000, 0)
	do("times", client.Chtimes(at("a/b/moved"), when, when))
	info, err = client.Stat(at("a/b/moved"))
	if err == nil {
		err = expect(info.ModTime().Unix(), when.Unix(), nil)
	}
	do("modification time", err)
	done, err := client.Truncate(at("a/b/moved"), 0)
	do("truncate", expect(done, true, err))
	do("set attribute", client.SetXAttr(at("a/b/moved"), "user.colour", "green"))
	attributes, err := client.ListXAttrs(at("a/b/moved"))
	do("attribute", expect(attributes["user.colour"], "green", err))
	do("remove attribute", client.RemoveXAttr(at("a/b/moved"), "user.colour"))
	writer, err := client.Append(at("a/b/moved"))
	if err == nil {
		err = writer.Close()
	}
	do("append nothing", err)
	summary, err := client.GetContentSummary(directory)
	if err == nil {
		err = expect(fmt.Sprint(summary.DirectoryCount(), summary.FileCount()), "34 1", nil)
	}
	do("content summary", err)
	_, err = client.StatFs()
	do("statfs", err)
	_, err = client.ServerDefaults()
	do("server defaults", err)
	do("remove of a full directory", refused(client.Remove(at("a")), os.ErrExist))
	do("remove", client.RemoveAll(at("a/b")))
	entries, err = client.ReadDir(at("a"))
	do("list after remove", expect(len(entries), 0, err))
}

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: clients ADDRESSES DIRECTORY")
		os.Exit(2)
	}
	client, err := hdfs.NewClient(hdfs.ClientOptions{Addresses: strings.Split(os.Args[1], ","), User: os.Getenv("HADOOP_USER_NAME")})
	step("connect", err)
	if err != nil {
		os.Exit(1)
	}
	before, after := path.Join(os.Args[2], "before"), path.Join(os.Args[2], "after")
	answers := bufio.NewReader(os.Stdin)
	steps(client, "before", before)
	contents(client, "before", before)
	fmt.Println("fail over now")
	_, err = answers.ReadString('\n')
	step("go on", err)
	killed := time.Now()
	var entries []os.FileInfo
	// This client tries each master once and gives up while none leads.
	for {
		entries, err = client.ReadDir(before)
		if err == nil || time.Since(killed) > time.Minute {
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	fmt.Printf("answered %v after the failover\n", time.Since(killed).Round(time.Millisecond))
	step("what was there is there", expect(names(entries), "a growing long small", err))
	reads(client, "after the failover", before)
	steps(client, "after", after)
	contents(client, "after", after)
	// This client asks a data server for the length of any open file.
	var idle []*hdfs.FileWriter
	for _, directory := range []string{before, after} {
		writer, err := client.Append(path.Join(directory, "small"))
		step("open an idle appender", err)
		idle = append(idle, writer)
	}
	fmt.Println("restart a data server now")
	_, err = answers.ReadString('\n')
	step("go on again", err)
	reads(client, "after the restart", before)
	reads(client, "after the restart, too", after)
	for _, writer := range idle {
		step("close an idle appender", closes(writer))
	}
	restarted := path.Join(os.Args[2], "restarted")
	step("mkdir", client.Mkdir(restarted, 0755))
	contents(client, "restarted", restarted)
	step("close", client.Close())
	if failed {
		os.Exit(1)
	}
}
