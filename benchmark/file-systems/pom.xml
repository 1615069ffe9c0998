<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>nokv-benchmark-file-systems</artifactId>
  <description>The HDFS NameNode and JuiceFS as targets of the benchmarks. Built only with -Dfile-systems.</description>

  <properties>
    <commons-logging.version>1.4.0</commons-logging.version>
    <juicefs.version>1.4.0</juicefs.version>
  </properties>

  <dependencies>
    <dependency>
      <!-- The launcher appends this module and its libraries to the class path of the benchmarks. -->
      <groupId>io.nokv</groupId><artifactId>nokv-benchmark</artifactId><version>${project.version}</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-hadoop</artifactId><version>${project.version}</version></dependency>
    <!-- The shaded jars of Hadoop. The last one contains the NameNode. -->
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.version}</version></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><version>${hadoop.version}</version></dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-minicluster</artifactId><version>${hadoop.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.juicefs</groupId><artifactId>juicefs-hadoop</artifactId><version>${juicefs.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>commons-logging</groupId><artifactId>commons-logging</artifactId><version>${commons-logging.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-class-path</id><phase>package</phase><goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/dependencies.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
