package io.nokv.server.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.SubtreeAuthority;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The table: the outcome of each {@link Event} for each {@link OwnedKind}. A new kind does not compile without a row. */
final class Outcomes {
    enum Result {
        WORKS, ENDS, REJECTED
    }

    /**
     * One outcome.
     *
     * @param note the explanation in the manual
     * @param error a pattern for the error of the rejected event, or of a use of the ended object. It is empty if that use has no effect
     * @param sign checks the rest of the note
     */
    record Outcome(Result result, String note, String error, Step sign) {}

    private static final Outcome WORKS = new Outcome(Result.WORKS, "", "", _ -> {});
    private static final Outcome FENCED = new Outcome(Result.REJECTED,
            "Only the holder of the authority can change the tree.", "authority", _ -> {});
    private static final Outcome PAUSED = ends(
            "The schedule pauses. `SNAPSHOT_SCHEDULES()` gives the reason, and an alert fires.", "",
            c -> assertEquals(1,
                    c.sql("ada",
                            "SELECT 1 FROM SNAPSHOT_SCHEDULES() WHERE mount = current_database() AND problem <> ''")
                            .size()));
    private static final Outcome NO_ORIGIN = ends(
            "A merge fails, because the origin was removed. The draft keeps its files.", "NOT_FOUND.*origin",
            c -> c.inode("/home/o0/b"));
    private static final Outcome RELEASED = ends(
            "The holder's changes fail with `FENCED` until it acquires the authority again.", "FENCED", c -> {
                c.era = c.ada().changeAuthority(c.mount, c.original, SubtreeAuthority.Action.ACQUIRE, "o0", 0).era();
                assertTrue(Subjects.works(c));
            });

    private Outcomes() {}

    private static Outcome ends(String note, String error, Step sign) {
        return new Outcome(Result.ENDS, note, error, sign);
    }

    private static Outcome detached(String error) {
        return ends("The object is [detached](#detached-objects): `DETACHED()` lists it, and an alert fires.", error,
                c -> {
                    assertEquals(List.of(c.kind + " " + Cell.DS + " " + c.inode(Cell.DS)),
                            c.sql("root",
                                    "SELECT concat_ws(' ', kind, path, replacement) FROM DETACHED() WHERE mount = current_database()"));
                });
    }

    private static Outcome gone(String error) {
        return ends(
                "The consumer's state becomes `DIRECTORY_GONE`, and an alert fires. To avoid that, [follow a path](sql/journal.md#following-a-path).",
                error, c -> assertEquals(List.of("DIRECTORY_GONE"), c.sql("root", "SELECT state FROM consumers")));
    }

    private static Outcome named(String error) {
        return ends(
                "The new mount lacks the object, and `nokv restore` [names it in a warning](commands/transfer.md#restoring-a-mount-or-a-tree).",
                error,
                c -> assertTrue(Pattern.compile("not restored: \\d+ (" + c.kind.noun(1) + "|" + c.kind.noun(2) + ")")
                        .matcher(c.warnings).find(), c.warnings));
    }

    private static Outcome denied(String error) {
        return ends("The user's calls fail at once. The object stays, and a superuser can remove it.", error,
                c -> assertEquals(1, Subjects.count(c)));
    }

    private static Outcome revoked(String error) {
        return ends("The user's calls fail at once, and `GRANTS()` no longer lists the privilege.", error,
                c -> assertEquals(0, Subjects.count(c)));
    }

    private static Outcome limit(int max) {
        return new Outcome(Result.REJECTED, "A mount can have at most " + max + ".", "TOO_LARGE",
                c -> assertEquals(max, Subjects.count(c)));
    }

    static Outcome of(OwnedKind kind, Event event) {
        // Renamed, exchanged, emptied, recreated, trashed, merged into, rolled back, mount restored, restored late, revoked, a thousand.
        List<Outcome> row = switch (kind) {
            case GRANT -> List.of(WORKS, WORKS, WORKS, detached("NOT_FOUND"), detached("NOT_FOUND"), WORKS, WORKS,
                    named("NOT_FOUND"), WORKS, revoked("NOT_FOUND"), WORKS);
            case QUOTA ->
                List.of(WORKS, WORKS, WORKS, detached(""), detached(""), WORKS, WORKS, WORKS, WORKS, WORKS, WORKS);
            case SCHEDULE ->
                List.of(WORKS, WORKS, WORKS, detached(""), detached(""), WORKS, WORKS, WORKS, WORKS, PAUSED, WORKS);
            case SNAPSHOT ->
                List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, named("NSSNF"), WORKS, denied("NSSNF"), WORKS);
            case DRAFT -> List.of(WORKS, WORKS, WORKS, NO_ORIGIN, NO_ORIGIN, WORKS, WORKS, named("NOT_FOUND"), WORKS,
                    denied("NOT_FOUND"), WORKS);
            case CONSUMER -> List.of(WORKS, WORKS, WORKS, gone("NSENT"), gone(""), WORKS, WORKS, named("NSENT"), WORKS,
                    denied("NSENT"), limit(256));
            case SOURCE -> List.of(WORKS, WORKS, WORKS, detached(""), detached(""), WORKS, WORKS, named(""), WORKS,
                    denied("NOT_FOUND"), WORKS);
            case AUTHORITY -> List.of(FENCED, FENCED, FENCED, FENCED, FENCED, FENCED, FENCED, named("FENCED"), RELEASED,
                    denied("NOT_FOUND"), limit(256));
            case OWNER_QUOTA, STORAGE ->
                List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS);
            case INDEX -> List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, limit(32));
            case VIEW, TABLE ->
                List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, denied("42P01"), WORKS);
            case TABLE_SETTING ->
                List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, revoked("42501"), WORKS);
            case JOURNAL -> List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, named(""), WORKS, WORKS, WORKS);
            case TRASH -> List.of(WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, WORKS, named("NSENT"), WORKS, WORKS, WORKS);
        };
        assertEquals(Event.values().length, row.size(), kind::name);
        return row.get(List.of(Event.values()).indexOf(event));
    }

    /** Returns the table and its notes as the manual has them. */
    static String markdown() {
        List<String> notes = new ArrayList<>();
        StringBuilder out = new StringBuilder("| Object |");
        Stream.of(Event.values()).forEach(event -> out.append(' ').append(event.title).append(" |"));
        out.append("\n|---|").append("---|".repeat(Event.values().length));
        for (OwnedKind kind : OwnedKind.values()) {
            out.append("\n| ").append(kind.noun(1)).append(" |");
            for (Event event : Event.values()) {
                Outcome outcome = of(kind, event);
                if (!outcome.note.isEmpty() && !notes.contains(outcome.note)) {
                    notes.add(outcome.note);
                }
                out.append(' ').append(outcome.result.name().toLowerCase(Locale.ROOT))
                        .append(outcome.note.isEmpty() ? "" : " (" + (notes.indexOf(outcome.note) + 1) + ")")
                        .append(" |");
            }
        }
        out.append("\n\n");
        notes.forEach(note -> out.append(notes.indexOf(note) + 1).append(". ").append(note).append('\n'));
        return out.toString();
    }
}
