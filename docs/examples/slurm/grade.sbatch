#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Grades a class with Slurm. Each task of the array grades a part of the submissions. Submit it in the root folder of the
# repository, which all nodes must share:
#
#   ./lab --version
#   sbatch --export=ALL,LAB=lab1,SUBMISSIONS=submissions docs/examples/slurm/grade.sbatch
#
# To repeat the third of four tasks, add --array=3, and PARTS=4 to --export.
#
#SBATCH --job-name=labs
#SBATCH --array=1-4
#SBATCH --cpus-per-task=2
#SBATCH --mem=10G
#SBATCH --time=04:00:00
#SBATCH --output=slurm-%A_%a.out
set -euo pipefail
: "${LAB:?the assignment to grade, for example lab1}" "${SUBMISSIONS:?the folder with all submissions}"

if [ -n "${PARTS:-}" ]; then
  part=$SLURM_ARRAY_TASK_ID/$PARTS
elif [ "${SLURM_ARRAY_TASK_MAX:-$SLURM_ARRAY_TASK_COUNT}" -eq "$SLURM_ARRAY_TASK_COUNT" ]; then
  part=$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT
else
  echo "PARTS does not say how large the whole array was, so this task grades all that has no result."
  part=1/1
fi

./lab class grade "$LAB" "$SUBMISSIONS" --out "${RESULTS:-results}" --jobs "$SLURM_CPUS_PER_TASK" \
  --part "$part" ${OPTIONS:-}
