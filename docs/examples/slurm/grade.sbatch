#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Grades a class with Slurm. Each task of the array grades a part of the submissions. Submit it in the root folder of the
# repository, which all nodes must share:
#
#   ./lab --version
#   sbatch --export=ALL,LAB=lab1,SUBMISSIONS=submissions docs/examples/slurm/grade.sbatch
#
#SBATCH --job-name=labs
#SBATCH --array=1-4
#SBATCH --cpus-per-task=2
#SBATCH --mem=10G
#SBATCH --time=04:00:00
#SBATCH --output=slurm-%A_%a.out
set -euo pipefail
: "${LAB:?the lab to grade, for example lab1}" "${SUBMISSIONS:?the folder with all submissions}"

./lab class grade "$LAB" "$SUBMISSIONS" --out "${RESULTS:-results}" --jobs "$SLURM_CPUS_PER_TASK" \
  --part "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" ${OPTIONS:-}
