#!/bin/sh
# The archive's bin/nameraft-cluster, the former name of `nameraft local`.
self=$(readlink -f -- "$0")
exec "${self%/*}/nameraft" local "$@"
