#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The launcher of a bug hunt: starts the grader of the repository around this folder, for the code in this folder.
LAB_HUNT=$(CDPATH='' cd -- "$(dirname "$0")" && pwd -P) || exit 3
export LAB_HUNT
folder=$LAB_HUNT
while [ -n "$folder" ]; do
  folder=${folder%/*}
  if [ -d "$folder/grader" ] && [ -f "$folder/lab" ]; then
    exec sh "$folder/lab" "$@"
  fi
done
echo "lab: this folder has no grader of its own: move it into a repository of the labs" >&2
exit 2
