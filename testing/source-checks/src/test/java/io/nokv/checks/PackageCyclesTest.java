package io.nokv.checks;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the packages of all modules form no cycle. Every package counts by itself, including one that has subpackages. */
@Tag(Tier.LINT)
class PackageCyclesTest {
    /**
     * The data types of the engine's released API. They must stay in {@code io.nokv.lsm}, although its subpackages use them, so they count as a
     * package of their own. See decision 0075.
     */
    private static final Set<String> ENGINE_DATA_TYPES = Set.of("io.nokv.lsm.CompactionFilter", "io.nokv.lsm.Cursor",
            "io.nokv.lsm.EntryKind", "io.nokv.lsm.Family", "io.nokv.lsm.Range", "io.nokv.lsm.WriteBatch");

    private static JavaClasses classes;

    private record ByPackage(Set<String> separate) implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            if (!type.getPackageName().startsWith("io.nokv.")) {
                return SliceIdentifier.ignore();
            }
            boolean isSeparate = separate.contains(type.getName().replaceFirst("\\$.*", ""));
            return SliceIdentifier.of(type.getPackageName() + (isSeparate ? " (data types)" : ""));
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }

    @BeforeAll
    static void importClasses() throws IOException {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        classes = new ClassFileImporter().withImportOption(location -> !location.contains("/jmh_generated/"))
                .importPaths(SourceSet.all().stream().filter(sources -> !sources.test() && sources.isBuilt())
                        .map(sources -> sources.module().resolve("target/classes")).toList());
    }

    @Test
    void packagesFormNoCycle() {
        for (String layer : List.of("base", "lsm", "raft", "kv", "fsmeta", "load", "sql", "jdbc", "server",
                "benchmark")) {
            assertTrue(classes.containPackage("io.nokv." + layer), "found no classes of " + layer);
        }
        checkCycles(ENGINE_DATA_TYPES);
    }

    @Test
    void aCycleBetweenAPackageAndItsSubpackageIsFound() {
        assertThrows(AssertionError.class, () -> checkCycles(Set.of()));
    }

    /** Allows one more exception: the static methods of the Raft store's interface call its implementation. See decision 0075. */
    private static void checkCycles(Set<String> separate) {
        slices().assignedFrom(new ByPackage(separate)).should().beFreeOfCycles()
                .ignoreDependency("io.nokv.raft.store.RaftStore", "io.nokv.raft.store.host.HostedStoreFactory")
                .check(classes);
    }
}
