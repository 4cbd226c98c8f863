@echo off
rem SPDX-License-Identifier: Apache-2.0
rem The launcher of a bug hunt: starts the grader of the repository around this folder, for the code in this folder.
setlocal EnableExtensions DisableDelayedExpansion
for %%d in ("%~dp0.") do set "LAB_HUNT=%%~fd"
set "lab_around=%LAB_HUNT%"

:up
set "lab_below=%lab_around%"
for %%d in ("%lab_below%\..") do set "lab_around=%%~fd"
if exist "%lab_around%\grader" if exist "%lab_around%\lab.cmd" goto found
if not "%lab_around%"=="%lab_below%" goto up
>&2 echo lab: this folder has no grader of its own: move it into a repository of the labs
exit /b 2

:found
call "%lab_around%\lab.cmd" %*
exit /b %ERRORLEVEL%
