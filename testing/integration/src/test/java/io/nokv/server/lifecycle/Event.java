package io.nokv.server.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.Mutation;
import java.util.List;
import java.util.stream.Stream;

/** The columns of the table. */
enum Event {
    RENAMED("Renamed"), EXCHANGED("Exchanged"), EMPTIED("Emptied"), RECREATED("Recreated"), TRASHED("Trashed"),
    MERGED("Merged into"),
    ROLLED_BACK("Rolled back"), MOUNT_RESTORED("Mount restored"), RESTORED_LATE("Restored late"), REVOKED("Revoked"),
    THOUSAND("A thousand");

    final String title;

    Event(String title) {
        this.title = title;
    }

    /** Causes the event for one cell. {@link LifecycleTest} runs the restores, because all kinds share their backups. */
    void cause(Cell c) throws Exception {
        switch (this) {
            case RENAMED -> c.rename("renamed", Mutation.RenameMode.NO_REPLACE);
            case EXCHANGED -> c.rename("other", Mutation.RenameMode.EXCHANGE);
            case EMPTIED -> {
                c.s3(names(c).map(name -> "DELETE " + Cell.DS + "/" + name).toArray(String[]::new));
                c.s3("PUT " + Cell.DS + "/a");
                assertEquals(c.kind.isOfDirectory(), c.inode(Cell.DS) == c.original,
                        "whether the directory has stayed");
            }
            case RECREATED -> {
                names(c).forEach(name -> c.root().apply(new Mutation.Unlink(c.mount, c.original, name), null));
                c.root().apply(new Mutation.RemoveDir(c.mount, c.lake, FileName.of("ds")), null);
                c.create(Cell.DS + "/a");
            }
            case TRASHED -> {
                c.root().apply(new Mutation.RemoveSubtree(c.mount, c.lake, FileName.of("ds")), null);
                c.create(Cell.DS + "/a");
            }
            case MERGED -> {
                long draft = c.root().drafts().create(c.mount, c.original, 0, c.lake, FileName.of("next"), _ -> {})
                        .inode();
                c.create("/lake/next/merged");
                c.root().apply(new Mutation.Unlink(c.mount, draft, FileName.of("b")), null);
                c.root().drafts().merge(c.mount, draft, MergeOptions.DEFAULT, _ -> {});
                assertTrue(names(c).anyMatch(FileName.of("merged")::equals));
            }
            case ROLLED_BACK -> {
                c.sql("root", "SELECT * FROM ROLLBACK_PATH('" + Cell.DS + "', " + c.earlier + ")");
                assertEquals(List.of(FileName.of("a")), names(c).toList());
            }
            case REVOKED -> c.sql("root", "REVOKE " + switch (c.kind) {
                case GRANT -> "SELECT ON DIRECTORY '" + Cell.DS + "' FROM bob";
                case VIEW, TABLE -> "ALL ON o0 FROM ada";
                case TABLE_SETTING -> "CREATE ON SCHEMA public FROM ada";
                default -> "ALL ON DIRECTORY '/lake' FROM ada";
            });
            case THOUSAND -> Subjects.multiply(c);
            case MOUNT_RESTORED, RESTORED_LATE -> {}
        }
    }

    private static Stream<FileName> names(Cell c) {
        return c.root().readDir(c.mount, c.original, null, 100, 0).items().stream().map(entry -> entry.name());
    }
}
