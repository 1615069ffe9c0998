package io.nokv.server.cli;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupJob;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Directories;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A seeded sequence of pushes, copies, moves, backups and restores of projects that share one backup destination. The model predicts the backups that
 * exist, their holds, and the bytes of each project. Each round takes every step once, in a random order, and then restores a backup of each project.
 */
@Tag(Tier.SYSTEM)
class ProjectModelTest {
    private enum Step {
        PUSH, COPY, HARD_LINK_COPY, MOVE, MOVE_BEHIND_SYMLINK, BACK_UP, BACK_UP_OLDER_STATE, RENAME_LIST, STALE_MARKER,
        RESTORE
    }

    private record Saved(String name, int content, boolean isOutdated) {}

    /** A project, with the backups that it has taken since it was created, copied or restored. */
    private static final class Site {
        private String name = "first";
        private int content;
        private final List<Saved> backups = new ArrayList<>();
        private final List<Saved> ofCopies = new ArrayList<>();

        List<Saved> current() {
            return backups.stream().filter(saved -> !saved.isOutdated).toList();
        }
    }

    private final Random random = new Random(RunSeed.get());
    private final UserShell home;
    private final List<Site> sites = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private int counter;

    ProjectModelTest(@TempDir Path directory) {
        home = UserShell.at(directory);
    }

    @Test
    void noProjectLosesItsDataOrItsBackups() throws IOException {
        Site first = new Site();
        sites.add(first);
        shell(first).ok("init");
        push(first);
        backUp(first, 1);
        home.copy("first/nokv.json", "backups/nokv.json");
        try {
            for (int round = 0; round < Tier.size(1, 8); round++) {
                List<Step> steps = new ArrayList<>(List.of(Step.values()));
                Collections.shuffle(steps, random);
                for (Step step : steps) {
                    take(step, sites.get(random.nextInt(sites.size())));
                }
                for (Site site : sites) {
                    assertContent(site);
                    take(Step.PUSH, site);
                    take(Step.RESTORE, site);
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(history + "\nreplay: ./nokv test ProjectModelTest --seed " + RunSeed.get(), e);
        }
    }

    private void take(Step step, Site site) throws IOException {
        history.add(step + " " + site.name);
        switch (step) {
            case PUSH -> push(site);
            case COPY, HARD_LINK_COPY -> copy(site, step == Step.HARD_LINK_COPY);
            case MOVE, MOVE_BEHIND_SYMLINK -> {
                Path old = home.file(site.name);
                site.name = newName();
                Files.move(old, home.file(site.name));
                if (step == Step.MOVE_BEHIND_SYMLINK) {
                    Files.createSymbolicLink(old, home.file(site.name));
                }
            }
            case BACK_UP -> backUp(site, 1 + random.nextInt(3));
            case BACK_UP_OLDER_STATE -> backUpOlderState(site);
            case RENAME_LIST -> {
                Path list = home.file("backups/" + site.current().getLast().name + ".json");
                Path renamed = Files.move(list, home.file("backups/0-kept.json"));
                push(site);
                backUp(site, Integer.MAX_VALUE);
                Files.move(renamed, list);
            }
            case STALE_MARKER -> {
                Files.writeString(shell(site).file("nokv-data/nokv.restoring"), "");
                shell(site).fails(1, "not empty", "restore ./../backups --backup " + site.backups.getLast().name);
            }
            case RESTORE -> restore(site);
        }
        String holds = shell(site).ok("hold list").out();
        site.current().forEach(saved -> assertContains(saved.name, holds));
        try (BackupDirectory backups = BackupDirectory.open(home.file("backups"))) {
            assertEquals(expected.stream().sorted().toList(), backups.names());
        }
    }

    private UserShell shell(Site site) throws IOException {
        return home.cd(site.name);
    }

    private String newName() {
        return List.of("p", "p%41#", "p;user=", "~").get(random.nextInt(4)) + ++counter;
    }

    private static String bytes(int content) {
        return (content + ",").repeat(5_000);
    }

    /** Replaces the only label, and deletes all blobs that no backup holds. */
    private void push(Site site) throws IOException {
        int old = site.content;
        if (old != 0) {
            assertContent(site);
        }
        Files.writeString(home.cd("folder").file("f"), bytes(++counter));
        site.content = counter;
        shell(site).ok("push ./../folder /ds --label v" + site.content);
        if (old != 0) {
            shell(site).ok("snapshot retire /ds v" + old + " --force");
            shell(site).ok("blobs collect --purge");
        }
    }

    private void assertContent(Site site) throws IOException {
        Directories.delete(home.file("folder"));
        shell(site).ok("pull /ds ./../folder");
        assertEquals(bytes(site.content), Files.readString(home.file("folder/f")));
    }

    private void copy(Site site, boolean withHardLinks) throws IOException {
        Site copy = new Site();
        copy.name = newName();
        copy.content = site.content;
        if (withHardLinks) {
            try (Stream<Path> files = Files.walk(home.file(site.name))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path link = home.file(copy.name).resolve(home.file(site.name).relativize(file));
                    Files.createDirectories(link.getParent());
                    Files.createLink(link, file);
                }
            }
        } else {
            home.copy(site.name, copy.name);
        }
        sites.add(copy);
        push(site);
        // Until its first write, the copy shares its backups with the other unchanged copies.
        backUp(copy, site.ofCopies, 1);
        push(copy);
        backUp(copy, 1);
    }

    private void backUp(Site site, int keep) throws IOException {
        backUp(site, site.backups, keep);
    }

    private void backUp(Site site, List<Saved> series, int keep) throws IOException {
        String name = new ObjectMapper()
                .readTree(shell(site).ok("backup ./../backups --json --hold-for 30d --keep " + keep).out())
                .at("/0/name").asText();
        expected.add(name);
        series.add(new Saved(name, site.content, false));
        while (series.size() > keep) {
            Saved oldest = series.stream().filter(Saved::isOutdated).findFirst().orElse(series.getFirst());
            series.remove(oldest);
            expected.remove(oldest.name);
        }
    }

    /** Backs up a state from before the last backup, as a node does that has been down. */
    private void backUpOlderState(Site site) throws IOException {
        try (Database database = Database.open(shell(site).file("nokv-data"), DatabaseOptions.defaults());
                DatabaseCopy older = database.namespace().copyDatabase();
                BackupDirectory backups = BackupDirectory.openOrCreate(home.file("backups"), new SystemClock())) {
            Backup held = BackupJob.run(database.namespace(), backups,
                    new BackupJob.Options(home.file("backups").toString(), 0, BackupJob.DEFAULT_HOLD_MILLIS),
                    new SystemClock(), _ -> {}).added().backup();
            Backup outdated = backups.add(older, new SystemClock(), _ -> {}, backups::origin).backup();
            expected.addAll(List.of(held.name(), outdated.name()));
            site.backups.add(new Saved(held.name(), site.content, false));
            site.backups.add(new Saved(outdated.name(), site.content, true));
        }
        // A restore either uses the newest state, or offers it among those of several databases.
        assertContains(site.current().getLast().name,
                home.run("restore", "./backups", "--data", "drill" + ++counter).err());
        backUp(site, 2);
    }

    private void restore(Site site) throws IOException {
        Saved saved = site.current().get(random.nextInt(site.current().size()));
        Directories.delete(shell(site).file("nokv-data"));
        shell(site).ok("restore ./../backups --backup " + saved.name);
        shell(site).ok("mount confirm-blobs --all");
        site.content = saved.content;
        site.backups.clear();
        site.ofCopies.clear();
        assertContent(site);
        backUp(site, 1);
    }
}
