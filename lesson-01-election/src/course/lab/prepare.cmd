@echo off
rem Sets LAB_JAVA and compiles the launcher, for the script lab.cmd in the working directory.
rem lab.sh does the same on Unix. Launcher.java explains the rest.
set "LAB_JAVA=java"
if exist "%JAVA_HOME%\bin\java.exe" set "LAB_JAVA=%JAVA_HOME%\bin\java.exe"
set "LAB_MISSING="
for %%f in (target\lab\java.args target\lab\build-results.txt) do if not exist "%%f" set "LAB_MISSING=%%f"
if not defined LAB_MISSING for /f "delims=" %%f in (target\lab\build-results.txt) do if not exist "%%f" set "LAB_MISSING=%%f"
if not defined LAB_MISSING exit /b 0
if exist target\lab\java.args del target\lab\java.args
"%LAB_JAVA%" ..\lesson-01-election\src\course\java\io\raftlessons\course\lab\launcher\Bootstrap.java
rem With exit code 3, Bootstrap has named the obstacle.
if "%ERRORLEVEL%"=="3" exit /b 1
if exist target\lab\java.args exit /b 0
echo lab: Java could not compile the launcher. Remove any option that it refuses above. Otherwise install a JDK, 25 or later, or set JAVA_HOME 1>&2
exit /b 1
