package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the extended attributes that came from a source from the labels that users have added. An entry lists the former in one more attribute, with
 * one escaped name per line, so that a later import can remove them and keep the labels.
 */
public final class ImportedXattrs {
    public static final XattrName LIST = XattrName.of("nokv.imported");
    /** Starts the names of the attributes that hold an import's recovery log. They have the labels of other files, so only uid 0 may read them. */
    public static final String LOG_PREFIX = "trusted.nokv.displaced.";

    private ImportedXattrs() {}

    /** Returns the attributes of a source together with their list. */
    public static List<Xattr> withList(List<Xattr> imported) {
        List<Xattr> all = new ArrayList<>(imported.stream().filter(xattr -> !xattr.name().equals(LIST)).toList());
        if (!all.isEmpty()) {
            all.add(new Xattr(LIST,
                    String.join("\n", all.stream().map(xattr -> line(xattr.name())).sorted().toList())
                            .getBytes(UTF_8)));
        }
        return all;
    }

    private static String line(XattrName name) {
        return name.escaped().replace("\n", "\\x0a");
    }

    /** Returns the stored attributes that no source has written. */
    public static List<Xattr> labels(List<Xattr> stored) {
        List<String> imported = stored.stream().filter(xattr -> xattr.name().equals(LIST))
                .flatMap(list -> List.of(new String(list.value(), UTF_8).split("\n", -1)).stream()).toList();
        return stored.stream().filter(xattr -> !xattr.name().equals(LIST) && !imported.contains(line(xattr.name()))
                && !isLog(xattr))
                .toList();
    }

    static boolean isLog(Xattr xattr) {
        return xattr.name().escaped().startsWith(LOG_PREFIX);
    }
}
