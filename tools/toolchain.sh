# shellcheck shell=bash
# Sourced by the scripts that build, in the root of the repository.

# Succeeds on Debian 12, if the packages of a build are installed or this user can install them.
has_system_toolchain() {
  # shellcheck source=/dev/null
  [[ $(. "${JFS_OS_RELEASE:-/etc/os-release}" 2> /dev/null && echo "${ID:-} ${VERSION_ID:-}") == "debian 12" ]] || return 1
  (($(id -u) == 0)) || [[ " $(id -Gn) " == *" sudo "* ]] || "$(type -P sudo)" -n true 2> /dev/null ||
    tools/setup.sh --check > /dev/null
}

# choose_toolchain SCRIPT ARGUMENT...: with --conda among the arguments, or without Debian's packages, starts SCRIPT again
# in the conda environment.
choose_toolchain() {
  if [[ -n ${JFS_CONDA_PREFIX:-} || " $* " =~ \ (-h|--help)\  ]]; then return 0; fi
  if [[ " $* " == *" --conda "* ]] || ! has_system_toolchain; then exec tools/conda.sh "$@"; fi
}
