package io.nokv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The arrows above the namespace: the driver and the shell know nothing of the database, and nobody knows the server. */
@Tag(Tier.LINT)
class UpperLayersTest {
    static {
        // The rules look at packages of what our classes use; reading those class files too takes most of the time.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    }

    /** Without the generated messages. */
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(location -> !location.contains("test-classes") && !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("/io/nokv/proto/"))
            .importPackages("io.nokv");

    /** Sentences about what classes of {@code layer} know of ours outside {@code allowed}. */
    private static Set<String> strangersOf(String layer, List<String> allowed) {
        Set<String> out = new TreeSet<>();
        for (JavaClass from : CLASSES) {
            if (!isIn(from, layer)) {
                continue;
            }
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                JavaClass to = dependency.getTargetClass().getBaseComponentType();
                if (isIn(to, "io.nokv") && !isIn(to, layer) && allowed.stream().noneMatch(a -> isIn(to, a))) {
                    out.add(dependency.getDescription());
                }
            }
        }
        return out;
    }

    private static boolean isIn(JavaClass type, String packageName) {
        return type.getPackageName().equals(packageName) || type.getPackageName().startsWith(packageName + ".");
    }

    @Test
    void theDriverKnowsNothingOfTheDatabase() {
        assertEquals(Set.of(),
                strangersOf("io.nokv.jdbc",
                        List.of("io.nokv.base.net", "io.nokv.base.release", "io.nokv.base.scram",
                                "io.nokv.base.token")));
    }

    @Test
    void theShellKnowsTheDriverAlone() {
        assertEquals(Set.of(), strangersOf("io.nokv.sqlline", List.of("io.nokv.jdbc")));
    }

    @Test
    void nobodyKnowsTheServer() {
        Set<String> out = new TreeSet<>();
        for (JavaClass from : CLASSES) {
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                if (!isIn(from, "io.nokv.server")
                        && isIn(dependency.getTargetClass().getBaseComponentType(), "io.nokv.server")) {
                    out.add(dependency.getDescription());
                }
            }
        }
        assertEquals(Set.of(), out);
    }

    /** Rules, records and SQL know neither gRPC nor its generated messages; the packages that translate do. */
    @Test
    void onlyAdaptersKnowGrpc() {
        Set<String> adapters = new TreeSet<>();
        for (JavaClass from : CLASSES) {
            for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
                JavaClass to = dependency.getTargetClass().getBaseComponentType();
                if (isIn(to, "io.grpc") || isIn(to, "io.nokv.proto")) {
                    adapters.add(from.getPackageName().substring("io.nokv.".length()));
                }
            }
        }
        assertTrue(adapters.removeAll(Set.of("fsmeta.client", "fsmeta.grpc", "fsmeta.grpc.wire", "raft.admin",
                "raft.node", "raft.transport", "server.cli", "server.cli.cluster", "server.cli.support",
                "server.cluster", "server.cluster.admin", "server.cluster.transport", "server.peer",
                "server.supervisor",
                "server.tls")));
        assertEquals(Set.of(), adapters);
    }

    @Test
    void theRulesSawTheCode() {
        for (String layer : List.of("io.nokv.jdbc", "io.nokv.sqlline", "io.nokv.server", "io.nokv.sql")) {
            assertTrue(CLASSES.stream().anyMatch(type -> isIn(type, layer)), "saw nothing of " + layer);
        }
    }
}
