package io.nokv.benchmark.spark;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The PySpark programs of this package, which run in a local Spark on all cores. */
final class SparkProgram {
    private SparkProgram() {}

    /**
     * Returns the command of a program.
     *
     * @param spark the conda environment that has Spark
     * @param properties further lines of {@code spark-defaults.conf}
     */
    static ProcessBuilder command(Path spark, Path directory, String properties, String program, Object... arguments)
            throws IOException {
        Files.writeString(directory.resolve("spark-defaults.conf"), """
                spark.master local[*]
                spark.ui.enabled false
                spark.ui.showConsoleProgress false
                spark.driver.host 127.0.0.1
                spark.driver.bindAddress 127.0.0.1
                spark.driver.memory 2g
                """ + properties);
        for (String name : List.of(program, "log4j2.properties")) {
            try (InputStream resource = Objects.requireNonNull(SparkProgram.class.getResourceAsStream(name))) {
                Files.copy(resource, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        String python = spark.resolve("bin/python").toString();
        ProcessBuilder command = new ProcessBuilder(
                Stream.concat(Stream.of(python, program), Stream.of(arguments).map(Object::toString)).toList())
                .directory(directory.toFile()).inheritIO();
        command.environment().putAll(Map.of("JAVA_HOME", spark.resolve("lib/jvm").toString(), "PYSPARK_PYTHON", python,
                "SPARK_CONF_DIR", directory.toString(), "SPARK_LOCAL_DIRS", directory.toString(), "SPARK_LOCAL_IP",
                "127.0.0.1"));
        return command;
    }
}
