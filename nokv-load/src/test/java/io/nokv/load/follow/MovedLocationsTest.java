package io.nokv.load.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.load.directory.LocalMirror;
import io.nokv.load.tree.FileContents;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No version of the namespace has a file whose location names another path, which the file's readers may not be allowed to see. */
@Tag(Tier.SYSTEM)
class MovedLocationsTest {
    @ParameterizedTest
    @CsvSource({"hidden/d/1, 2, false", "hidden/d, 2, false", "hidden/d, 2, true", "hidden/d, 1100, false"})
    void thePathAndTheLocationChangeTogether(String moved, int files, boolean exchanges, @TempDir Path directory)
            throws IOException {
        try (FollowedTree tree = new FollowedTree(directory)) {
            tree.storesLocations = true;
            tree.shell("mkdir -p hidden/d ada; touch ada/other; cd hidden/d; touch $(seq " + files + ")");
            tree.follow(LocalMirror.Watching.INOTIFY);
            long inode = tree.stat(moved).inode();
            Set<String> seen = ConcurrentHashMap.newKeySet();
            tree.afterEachTransaction = () -> seen.addAll(otherLocations(tree));
            if (exchanges) {
                SourceChurnTest.exchange(tree.top.resolve(moved), tree.top.resolve("ada/other"));
            } else {
                tree.shell("mv " + moved + " ada/report");
            }
            tree.catchUp(false);
            assertEquals(files > 1_000 ? List.of("") : List.of(), seen.stream().limit(3).toList());
            assertEquals(Set.of(), otherLocations(tree));
            assertEquals(inode, tree.stat(exchanges ? "ada/other" : "ada/report").inode());
        }
    }

    @ParameterizedTest
    @CsvSource({"hidden/d/plan, ada/report", "hidden/d, ada/report/plan"})
    void theJournalShowsNoHiddenPathToARestrictedUser(String moved, String file, @TempDir Path directory)
            throws IOException {
        try (FollowedTree tree = new FollowedTree(directory)) {
            tree.storesLocations = true;
            tree.shell("mkdir -p hidden/d ada; touch hidden/d/plan");
            tree.follow(LocalMirror.Watching.INOTIFY);
            var all = tree.database.namespace();
            all.users().create("root", null, true);
            all.users().create("ada", null, false);
            all.users().grant("ada", FollowedTree.MOUNT, tree.stat("ada").inode(), Privilege.READ);
            all.journals().set(FollowedTree.MOUNT, 0, 0);
            tree.shell("mv " + moved + " ada/report");
            tree.catchUp(false);
            List<JournalEntry> changes = new AccessControl(all, false).as("ada").journals().read(FollowedTree.MOUNT,
                    JournalQuery.ALL, 100);
            assertEquals(List.of(), changes.stream().map(JournalEntry::oldPath).filter(Objects::nonNull).toList());
            assertEquals(List.of("file://" + tree.top + "/" + file),
                    changes.stream().flatMap(change -> Stream.of(change.before(), change.after()))
                            .filter(Objects::nonNull).map(JournalEntry.State::location)
                            .filter(location -> !location.isEmpty()).distinct().toList());
        }
    }

    private static Set<String> otherLocations(FollowedTree tree) {
        var items = tree.items();
        items.values().removeIf(item -> item.entry().attributes().isDirectory());
        FileContents contents = new FileContents(tree.namespace, FollowedTree.MOUNT, 0);
        contents.expect(items.values().stream().map(TreePage.Item::entry).toList());
        Set<String> others = new HashSet<>();
        items.forEach((path, item) -> {
            String location = contents.of(item.entry().inode()).location();
            if (!location.equals("file://" + tree.top + "/" + path)) {
                others.add(location);
            }
        });
        return others;
    }
}
