package io.nokv.load.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A second index of a followed tree, which {@code import --delete} maintains. Both indexes get the same attributes and grants. */
final class ImportedTwin implements AutoCloseable {
    private record Grant(FollowedTree index, long inode, Sources.Identity directory) {}

    private final FollowedTree followed;
    private final FollowedTree imported;
    private final List<Grant> grants = new ArrayList<>();

    ImportedTwin(FollowedTree followed) throws IOException {
        this.followed = followed;
        this.imported = new FollowedTree(followed.top.getParent());
        imported.runImport();
    }

    void copyLabels() {
        Map<String, String> missing = followed.labels();
        missing.keySet().removeAll(imported.labels().keySet());
        missing.forEach(imported::label);
    }

    void grant(String path) {
        for (FollowedTree index : List.of(followed, imported)) {
            SourceFacts facts = index.stat(path).facts();
            grants.add(new Grant(index, index.grant(path), new Sources.Identity(facts.inode(), facts.birthNs())));
        }
    }

    /** Imports the tree, and checks that both indexes are equal, and that each grant is on its own directory. */
    void check(String history) {
        imported.excluded = followed.excluded;
        assertEquals(List.of(), imported.runImport().warnings().stream()
                .filter(warning -> warning.code() != WarningCode.GRANT_STATE).toList(), history);
        List<String> expected = describe(imported);
        List<String> actual = describe(followed);
        assertEquals(expected.stream().filter(line -> !actual.contains(line)).toList(),
                actual.stream().filter(line -> !expected.contains(line)).toList(), history);
        for (Grant grant : grants) {
            assertTrue(grant.index.granted().contains(grant.inode), () -> "a grant was suspended\n" + history);
            grant.index.items()
                    .forEach((path, item) -> assertEquals(grant.directory.matches(item.entry().attributes().facts()),
                            item.entry().inode() == grant.inode,
                            () -> "the grant on " + path
                                    + (grant.index == imported ? " of the import\n" : " of the follower\n") + history));
        }
    }

    private static List<String> describe(FollowedTree index) {
        Map<Long, String> firstNames = new HashMap<>();
        return index.items().entrySet().stream().map(item -> {
            Attributes a = item.getValue().entry().attributes();
            return List.of(item.getKey(), firstNames.computeIfAbsent(a.inode(), _ -> item.getKey()), a.type(), a.mode(),
                    a.size(), a.mtimeNs(),
                    a.facts().inode(), a.facts().scanState(), a.facts().isMountPoint(), item.getValue().xattrs())
                    .toString();
        }).toList();
    }

    @Override
    public void close() {
        imported.close();
    }
}
