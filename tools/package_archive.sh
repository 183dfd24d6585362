# shellcheck shell=bash
# Sourced by tools/package.sh: the contents of the relocatable archive. Decision 0019 explains them.

# Prints the path of every library that the given files are linked with.
linked_libraries() {
  ldd "$@" | awk '/not found/ { print "package: there is no " $1 > "/dev/stderr"; exit 1 } $2 == "=>" { print $3 }'
}

# fill_archive REPOSITORY PROGRAMS DIRECTORY
fill_archive() {
  local root=$1 programs=$2 top=$3 files file loader system owners package packages
  mkdir -p "$top"/{bin,libexec,lib/ossl-modules,lib/glibc/locale/C.utf8,licenses}
  cp -r "$root"/{LICENSE,NOTICE,CHANGELOG.md,SECURITY.md,docs,examples,tools/packaging/archive/README.md} "$top/"
  install "$root/tools/packaging/archive/cluster.sh" "$top/bin/nameraft-cluster"
  for file in "$programs"/*; do
    strip -o "$top/libexec/${file##*/}" "$file"
    install "$root/tools/packaging/archive/launcher.sh" "$top/bin/${file##*/}"
  done
  ln -s jindo "$top/libexec/nameraft"
  cp "$top/bin/jindo" "$top/bin/nameraft"

  loader=$(realpath "$(ldd "$programs/jindo" | awk '$1 ~ /^\// { print $1 }')")
  system=${loader%/*}
  install "$loader" "$top/lib/glibc/ld.so"
  getconf GNU_LIBC_VERSION > "$top/lib/glibc/version"
  # jindo classifies characters with this locale.
  cp /usr/lib/locale/C.utf8/LC_CTYPE "$top/lib/glibc/locale/C.utf8/"
  cp "$system/ossl-modules/legacy.so" "$top/lib/ossl-modules/"
  # The host's NSS modules may load further parts of glibc, which work only with their own libc.so.
  files=$({
    printf '%s\n' "$system"/lib{anl,nsl,rt,util}.so.1 "$system"/lib{dl,nss_compat,nss_hesiod}.so.2 "$system/libpthread.so.0"
    linked_libraries "$programs"/*
  } | awk -F / '!seen[$NF]++')
  # shellcheck disable=SC2086  # one word for each file
  cp $files "$top/lib/"
  # The patterns begin with *, because dpkg knows some files below /lib and others below /usr/lib.
  owners=$(awk -F / '{ print "*/" $(NF - 1) "/" $NF }' <<< "$files" | xargs dpkg-query --search) ||
    die "a library belongs to no Debian package, so its license is unknown"
  packages=(libc-bin nlohmann-json3-dev libcli11-dev libutfcpp-dev) # the locale, and header-only libraries
  while read -r package file; do
    packages+=("${package%%:*}")
    if [[ $package == libc6:* ]]; then mv "$top/lib/${file##*/}" "$top/lib/glibc/"; fi
  done <<< "$owners"

  for package in "${packages[@]}"; do
    cp "/usr/share/doc/$package/copyright" "$top/licenses/$package.txt"
  done
  # Debian's copyright files refer to these texts.
  cp -rL /usr/share/common-licenses "$top/licenses/"
  dpkg-query --show --showformat='${Package} ${source:Package}=${source:Version}\n' "${packages[@]}" | sort -u \
    > "$top/licenses/SOURCES"
}
