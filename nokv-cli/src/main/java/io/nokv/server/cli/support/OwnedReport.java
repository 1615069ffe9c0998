package io.nokv.server.cli.support;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sqlline.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The warnings with which an export or a purge names the objects that it affects, before it writes. */
public final class OwnedReport {
    private OwnedReport() {}

    /** Names the objects at or below a directory that an export omits. */
    public static void ofExport(Terminal terminal, Namespace namespace, String mount, long directory, long version) {
        print(terminal, "the export of mount " + mount, () -> namespace.ownedObjects(mount, directory, version),
                directory,
                kind -> kind == OwnedKind.QUOTA ? "" : "omits");
    }

    /** Names the objects that the permanent deletion of a directory deletes and keeps. The root stands for the purge of the mount. */
    public static void ofPurge(Terminal terminal, Namespace namespace, String mount, long directory) {
        boolean isMount = directory == Namespace.ROOT_INODE;
        print(terminal, isMount ? "the purge" : "emptying the trash", () -> namespace.ownedObjects(mount, directory, 0),
                directory,
                kind -> kind.survivesPurge(isMount) ? "keeps" : "deletes");
    }

    /** @param verbs returns what the operation does with a kind, or the empty text if that needs no warning */
    private static void print(Terminal terminal, String operation, Supplier<List<OwnedObjects>> listing, long directory,
            Function<OwnedKind, String> verbs) {
        Map<String, List<String>> byVerb = new TreeMap<>();
        BiConsumer<OwnedKind, String> add = (kind, text) -> byVerb
                .computeIfAbsent(verbs.apply(kind), _ -> new ArrayList<>()).add(text);
        boolean isListed = true;
        try {
            listing.get().forEach(owned -> add.accept(owned.kind(), owned.describe()));
        } catch (NamespaceException e) {
            // Only a superuser can list the objects. A snapshot of an early release may lack the users.
            if (e.reason() != Reason.NOT_PERMITTED
                    && e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            isListed = false;
            Stream.of(OwnedKind.values()).filter(kind -> kind.isOfDirectory() || directory == Namespace.ROOT_INODE)
                    .forEach(kind -> add.accept(kind, kind.noun(2)));
        }
        byVerb.remove("");
        for (Map.Entry<String, List<String>> verb : byVerb.entrySet()) {
            for (String objects : isListed ? verb.getValue() : List.of("any " + String.join(", ", verb.getValue()))) {
                terminal.warn(WarningCode.OMITTED_OBJECTS,
                        ControlCharacters.escape(operation + " " + verb.getKey() + " " + objects));
            }
        }
    }
}
