<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <!-- The POM of a user's program. PackagingTest fills in a recipe of the guide. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example.@NAME@</groupId>
  <artifactId>app</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.source>25</maven.compiler.source>
    <maven.compiler.target>25</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency><groupId>io.raftlessons</groupId><artifactId>lesson-04-snapshots</artifactId><version>@VERSION@</version>@EXCLUSIONS@</dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.20</version><scope>runtime</scope></dependency>
  </dependencies>
  <build><plugins>@PLUGIN@</plugins></build>
</project>
