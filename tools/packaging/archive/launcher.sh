#!/bin/sh
# Runs the program in libexec/ that has the name of this file, with the libraries of the archive.
set -eu

self=$(readlink -f -- "$0")
home=${self%/bin/*}
program=$home/libexec/${self##*/}
# Where nameraft finds the servers.
export JFS_BIN="$home/bin"
# The RC4 of Hadoop's SASL comes from a module, which must match the bundled OpenSSL.
export OPENSSL_MODULES="$home/lib/ossl-modules"
# The loader expands $ORIGIN after it has split the list, so the path may contain any character.
# shellcheck disable=SC2016
libraries='$ORIGIN/../lib' glibc='$ORIGIN/../lib/glibc'

# Users, groups and host names come from the host's NSS modules, such as sss, which need a glibc at
# least as new as the host's. The programs need one at least as new as ours. So the newer one runs.
host=$(getconf GNU_LIBC_VERSION 2> /dev/null) || host='glibc 2.0'
host=${host#glibc 2.}
read -r ours < "$home/lib/glibc/version"
if [ "${host%%.*}" -ge "${ours#glibc 2.}" ]; then
  LD_LIBRARY_PATH=$libraries exec "$program" "$@"
fi
LOCPATH=$home/lib/glibc/locale exec "$home/lib/glibc/ld.so" --library-path "$libraries:$glibc" "$program" "$@"
