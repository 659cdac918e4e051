# Functions that install the programs of the tests. Each one ends the script if it cannot.
# shellcheck shell=bash

export CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/quorate

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# debian PACKAGE[:PROGRAM]...: installs the missing packages, with sudo unless root calls it.
# Then it checks that each named program can be run.
debian() {
  local each missing=() as_root=()
  for each in "${@%%:*}"; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$each" 2>/dev/null)" = installed ] || missing+=("$each")
  done
  if [ ${#missing[@]} != 0 ]; then
    [ "$(id -u)" = 0 ] || as_root=(sudo)
    "${as_root[@]}" apt-get update -q &&
      "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "${missing[@]}" ||
      fail "The tests need these Debian packages, which cannot be installed: ${missing[*]}."
  fi
  for each; do
    [[ $each != *:* ]] || [ -x "$(PATH=$PATH:/usr/sbin command -v "${each#*:}")" ] ||
      fail "The tests need the program ${each#*:}, which is missing. Install the package ${each%%:*} again."
  done
}

# conda_prefix ARGUMENT...: installs packages from conda-forge into the cache, and sets $prefix to their directory.
conda_prefix() {
  prefix=$CACHE/conda-$(echo "$*" | cksum | cut -d ' ' -f 1)
  [ ! -e "$prefix/complete" ] || return 0
  command -v micromamba >/dev/null || fail "Expected micromamba on the PATH, to install $*."
  rm -rf "$prefix"
  micromamba create -q -y -p "$prefix" -c conda-forge "$@" || fail "The tests need $*, which cannot be installed."
  touch "$prefix/complete"
}

# conda PACKAGE...: installs programs from conda-forge, and adds them to the PATH.
conda() {
  conda_prefix "$@"
  PATH=$prefix/bin:$PATH
}
