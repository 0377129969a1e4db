@echo off
rem Grades your solution of this lesson on Windows. '.\lab.cmd help' lists the other commands.
setlocal
set "LAB_USER_DIRECTORY=%CD%"
cd /d "%~dp0"
call ..\lesson-01-election\src\course\lab\prepare.cmd
if errorlevel 1 exit /b 2
"%LAB_JAVA%" @target/lab/java.args io.raftlessons.course.lab.launcher.Launcher %*
exit /b %ERRORLEVEL%
