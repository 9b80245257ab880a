<?xml version="1.0" encoding="UTF-8"?>
<!-- A program of somebody else. OutsideProjectIT fills in the two places, and lets Maven choose the libraries. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>outside</artifactId>
  <version>1</version>
  <dependencyManagement>
    <dependencies>@boms@</dependencies>
  </dependencyManagement>
  <dependencies>@dependencies@</dependencies>
</project>
