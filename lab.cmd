@echo off
rem SPDX-License-Identifier: Apache-2.0
rem The launcher of the labs on Windows, for cmd and PowerShell. It finds a JDK 25 or newer and leaves the rest to
rem io.multiraft.grader.launcher.WindowsLauncher.
setlocal EnableExtensions DisableDelayedExpansion
set LAB_ARGUMENTS=%*
set "LAB_FOLDER=%CD%"
set "lab_home=%~dp0"

rem Options for other Java programs must not reach Java unchecked. The launcher passes on their system properties.
setlocal EnableDelayedExpansion
set "LAB_INHERITED_OPTIONS=!JAVA_TOOL_OPTIONS! !JDK_JAVA_OPTIONS! !_JAVA_OPTIONS!"
setlocal DisableDelayedExpansion
set "JAVA_TOOL_OPTIONS="
set "JDK_JAVA_OPTIONS="
set "_JAVA_OPTIONS="

set "lab_jdk="
if not defined JAVA_HOME goto search
set lab_candidate=%JAVA_HOME:"=%
call :consider 2>nul
:search
for %%j in (javac.exe) do set "lab_candidate=%%~dp$PATH:j.."
call :consider 2>nul
if defined lab_jdk goto found
call :considerBelow "%ProgramFiles%" 2>nul
call :considerBelow "%LOCALAPPDATA%\Programs" 2>nul
call :considerAllIn "%USERPROFILE%\.jdks" 2>nul
if defined lab_jdk goto found
>&2 echo lab: needs a JDK 25 or newer, with javac: install one or set JAVA_HOME
exit /b 3

:found
set lab_java="%lab_jdk%\bin\java.exe" -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable
pushd "%lab_home%"
if exist grader\pom.xml goto fromSources
if not exist grader\grader.jar goto missing
%lab_java% -cp grader\grader.jar io.multiraft.grader.launcher.WindowsLauncher
goto ended

:fromSources
if not exist grader\target\lab\complete goto build
if not exist grader\target\lab\grader.jar goto build
%lab_java% -cp grader\target\lab\grader.jar io.multiraft.grader.launcher.WindowsLauncher
if not "%ERRORLEVEL%"=="82" goto ended
:build
%lab_java% grader\engine\platform\src\main\java\io\multiraft\grader\launcher\GraderBuild.java
if not "%ERRORLEVEL%"=="0" goto failed
%lab_java% -cp grader\target\lab\grader.jar io.multiraft.grader.launcher.WindowsLauncher built

:ended
rem Java ends with 1 if it cannot start, so WindowsLauncher reports the 1 of a command as 81.
set "lab_code=%ERRORLEVEL%"
if "%lab_code%"=="1" goto notStarted
if "%lab_code%"=="81" set "lab_code=1"
popd
exit /b %lab_code%

:notStarted
>&2 echo lab: Java in "%lab_jdk%" could not start the grader, or was ended from outside
goto failed
:missing
>&2 echo lab: grader\grader.jar is missing: unpack the whole archive, or get the repository again
:failed
popd
exit /b 3

rem Installers use a folder of their vendor, as in "Program Files\Eclipse Adoptium\jdk-25".
:considerBelow
pushd "%~1"
if errorlevel 1 exit /b 0
for /d %%v in (*) do call :considerAllIn "%%~fv"
popd
exit /b 0

:considerAllIn
pushd "%~1"
if errorlevel 1 exit /b 0
for /d %%d in (*) do call :considerFolder "%%~fd"
popd
exit /b 0

:considerFolder
set "lab_candidate=%~1"
call :consider 2>nul
exit /b 0

rem Uses the folder lab_candidate as the JDK if it is new enough and has a compiler.
:consider
if defined lab_jdk exit /b 0
if not exist "%lab_candidate%\bin\javac.exe" exit /b 0
if not exist "%lab_candidate%\release" exit /b 0
set "lab_version=0"
for /f "usebackq tokens=1,2 delims==" %%a in ("%lab_candidate%\release") do if "%%a"=="JAVA_VERSION" set "lab_version=%%~b"
for /f "delims=.-+" %%n in ("%lab_version%") do if %%n GEQ 25 set "lab_jdk=%lab_candidate%"
exit /b 0
