#!/usr/bin/env bash
# Runs a command with the compiler and libraries of environment.yml. See --help.
set -euo pipefail
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")

if (($# == 0)) || [[ $1 == -h || $1 == --help ]]; then
  cat <<'TEXT'
usage: tools/conda.sh COMMAND [ARGUMENT...]

Runs COMMAND in the conda-forge environment of environment.yml, as in: tools/conda.sh bazel test //core/...
The first call creates the environment in ~/.cache/jfs-namespace with micromamba, mamba or conda. It needs no root.
TEXT
  exit $(($# == 0 ? 2 : 0))
fi

cache=${XDG_CACHE_HOME:-$HOME/.cache}/jfs-namespace
prefix=$cache/conda-$(grep -v '^ *#' "$root/environment.yml" | sha256sum | cut -c 1-12)
mkdir -p "$cache"
{
  flock 9
  if [[ ! -d $prefix/wrappers ]]; then
    client=$(type -P micromamba || type -P mamba || type -P conda) || {
      echo "conda: this build needs micromamba, mamba or conda on the PATH; https://mamba.readthedocs.io has micromamba as one file that needs no root" >&2
      exit 1
    }
    echo "conda: creating $prefix, a download of 500 MB" >&2
    rm -rf "$prefix"
    "$client" env create --yes --quiet --prefix "$prefix" --file "$root/environment.yml" >&2
    mkdir "$prefix/wrappers"
  fi
  # The package's own wrapper splits arguments at blanks. Bazel's helpers find their libraries only from
  # share/bazel. Running builds may be reading these files.
  settings=$(< "$root/bazel/conda.bazelrc")
  echo "${settings//%PREFIX%/$prefix}" > "$prefix/wrappers/new"
  mv "$prefix/wrappers/new" "$prefix/wrappers/bazelrc"
  printf '#!/usr/bin/env bash\nexec bazel-real --output_user_root=%q --bazelrc=%q "$@"\n' \
    "$prefix/share/bazel" "$prefix/wrappers/bazelrc" > "$prefix/wrappers/new"
  chmod +x "$prefix/wrappers/new"
  mv "$prefix/wrappers/new" "$prefix/wrappers/bazel"
  # Unlike a distribution's Java, this one ignores the system's certificates, such as that of a corporate proxy.
  for bundle in "${SSL_CERT_FILE:-}" /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt; do
    [[ -s $bundle ]] || continue
    cmp -s "$bundle" "$prefix/wrappers/trusted.pem" && break
    "$prefix/bin/openssl" pkcs12 -export -nokeys -jdktrust anyExtendedKeyUsage -certpbe NONE -nomac -passout pass: \
      -in "$bundle" -out "$prefix/wrappers/new"
    mv "$prefix/wrappers/new" "$prefix/lib/jvm/lib/security/cacerts"
    cat "$bundle" > "$prefix/wrappers/trusted.pem"
    break
  done
} 9> "$prefix.lock"

export JFS_CONDA_PREFIX=$prefix JAVA_HOME=$prefix/lib/jvm PATH=$prefix/wrappers:$prefix/bin:$prefix/sbin:$PATH
exec "$@"
