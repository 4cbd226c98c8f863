#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Gradescope runs this script once, when it builds the image in which all submissions are graded.
set -e
apt-get update
# The grader uses bubblewrap if the container permits it.
apt-get install -y openjdk-25-jdk-headless bubblewrap
