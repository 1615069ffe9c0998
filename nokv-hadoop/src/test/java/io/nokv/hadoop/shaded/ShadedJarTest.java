package io.nokv.hadoop.shaded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contents of {@code nokv-hadoop-VERSION-all.jar}. */
@Tag(Tier.SYSTEM)
class ShadedJarTest {
    private static final int JAVA_17 = 61;
    private static final String SHADED = "io/nokv/hadoop/shaded/";

    @Test
    void itHasNothingThatCouldClashAndNothingNewerThanJava17() throws IOException {
        Set<String> foreign = new TreeSet<>();
        try (JarFile jar = new JarFile(PythonSession.hadoopJar().toFile())) {
            for (JarEntry entry : jar.stream().toList()) {
                String name = entry.getName();
                if (name.endsWith(".class")) {
                    try (DataInputStream in = new DataInputStream(jar.getInputStream(entry))) {
                        in.skipNBytes(6);
                        assertTrue(in.readUnsignedShort() <= JAVA_17, name);
                    }
                }
                if ((name.endsWith(".class") || name.matches("META-INF/services/.+"))
                        && !name.matches("(META-INF/services/)?io.nokv.hadoop.*")) {
                    foreign.add(name);
                }
            }
        }
        assertEquals(Set.of("META-INF/services/org.apache.hadoop.fs.FileSystem",
                "META-INF/services/org.apache.spark.sql.SparkSessionExtensionsProvider"), foreign);
    }

    @Test
    void itContainsTheLicenceOfEveryBundledLibrary() throws IOException {
        Map<String, String> licences = Map.of("amazon", "LICENSE", "google", "licenses/protobuf.txt", "grpc", "LICENSE",
                "netty", "licenses/netty-notice.txt", "nokv", "LICENSE", "ongres", "licenses/ongres.txt", "perfmark",
                "LICENSE", "postgresql", "licenses/postgresql.txt", "reactivestreams", "licenses/reactive-streams.txt");
        try (JarFile jar = new JarFile(PythonSession.hadoopJar().toFile())) {
            List<String> libraries = jar.stream().map(JarEntry::getName)
                    .filter(name -> name.startsWith(SHADED) && name.endsWith(".class"))
                    .map(name -> name.substring(SHADED.length(), name.indexOf('/', SHADED.length()))).toList();
            assertEquals(licences.keySet(), new TreeSet<>(libraries));
            licences.values().forEach(file -> assertNotNull(jar.getEntry("META-INF/" + file), file));
        }
    }
}
