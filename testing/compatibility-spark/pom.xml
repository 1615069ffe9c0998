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
  <artifactId>nokv-compatibility-spark</artifactId>
  <description>Apache Spark against a server. Tests only, and only with -Dspark: Spark is a download of 300 MB.</description>

  <properties>
    <!-- What Spark's own launcher gives its JVMs. -->
    <spark.jvmArgs>--add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.lang.invoke=ALL-UNNAMED --add-opens=java.base/java.lang.reflect=ALL-UNNAMED --add-opens=java.base/java.io=ALL-UNNAMED --add-opens=java.base/java.net=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED --add-opens=java.base/java.util.concurrent=ALL-UNNAMED --add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/sun.nio.cs=ALL-UNNAMED --add-opens=java.base/sun.util.calendar=ALL-UNNAMED</spark.jvmArgs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.nokv</groupId><artifactId>nokv-cli</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Spark and the command line share one class path, so all Parquet modules must have one version. -->
    <dependency>
      <groupId>org.apache.parquet</groupId><artifactId>parquet-column</artifactId><version>${parquet.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.parquet</groupId><artifactId>parquet-format-structures</artifactId><version>${parquet.version}</version><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.parquet</groupId><artifactId>parquet-jackson</artifactId><version>${parquet.version}</version><scope>test</scope>
    </dependency>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_2.13</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
        <!-- These tests run in two time zones, so the build runs them, also under ./nokv test -Dspark. -->
        <configuration><skipTests>false</skipTests><excludedGroups>slow</excludedGroups></configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration><argLine>"@${maven.multiModuleProjectDirectory}/build-tools/test-jvm.options" ${spark.jvmArgs} -Duser.timezone=America/New_York</argLine></configuration>
          </execution>
          <execution>
            <id>half-an-hour-off</id><goals><goal>test</goal></goals>
            <configuration><argLine>"@${maven.multiModuleProjectDirectory}/build-tools/test-jvm.options" ${spark.jvmArgs} -Duser.timezone=Asia/Kolkata</argLine></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Dependencies of the tests; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency>
          <!-- Only for LocalServer, which needs nothing beyond nokv-server. -->
          <groupId>io.nokv</groupId><artifactId>nokv-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
