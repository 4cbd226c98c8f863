#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Grades a class with Slurm. Each task of the array grades a part of the submissions. Submit it in the root folder of the
# repository, which all nodes must share:
#
#   ./lab --version
#   (umask 077; head -c 32 /dev/urandom > seed)
#   LAB=lab1 SUBMISSIONS=submissions OPTIONS='--seed-file seed' sbatch --export=ALL docs/examples/slurm/grade.sbatch
#
# --export=ALL passes the variables on. It must be on the command line, because a site may set SBATCH_EXPORT, which
# overrides the options in a script.
#
# All parts need the same secret. Leave out the seed if the folder "results" has one already.
#
# To repeat the third of four parts, put PARTS=4 before sbatch, and --array=3 after it. The parts are numbered from 1,
# also if the array has begun with task 0.
#
#SBATCH --job-name=labs
#SBATCH --export=ALL
#SBATCH --array=1-4
#SBATCH --cpus-per-task=2
#SBATCH --mem=10G
#SBATCH --time=04:00:00
#SBATCH --output=slurm-%A_%a.out
set -euo pipefail
: "${LAB:?the assignment to grade, for example lab1}" "${SUBMISSIONS:?the folder with all submissions}"

if [ "${SLURM_ARRAY_TASK_MIN:-1}" -eq 0 ] && [ "$SLURM_ARRAY_TASK_MAX" -eq $((SLURM_ARRAY_TASK_COUNT - 1)) ]; then
  part=$((SLURM_ARRAY_TASK_ID + 1))/${PARTS:-$SLURM_ARRAY_TASK_COUNT}
elif [ -n "${PARTS:-}" ]; then
  part=$SLURM_ARRAY_TASK_ID/$PARTS
elif [ "${SLURM_ARRAY_TASK_MAX:-$SLURM_ARRAY_TASK_COUNT}" -eq "$SLURM_ARRAY_TASK_COUNT" ]; then
  part=$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT
elif [ "$SLURM_ARRAY_TASK_COUNT" -eq 1 ]; then
  echo "PARTS does not say how large the whole array was, so this task grades all that has no result."
  part=1/1
else
  echo "The array lacks some tasks, so nothing is graded. Set PARTS to the number of tasks of the whole array." >&2
  exit 2
fi

./lab class grade "$LAB" "$SUBMISSIONS" --out "${RESULTS:-results}" --jobs "$SLURM_CPUS_PER_TASK" \
  --part "$part" ${OPTIONS:-}
