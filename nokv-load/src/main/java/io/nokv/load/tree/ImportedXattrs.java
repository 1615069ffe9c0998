package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the extended attributes that came from a source from the labels that users have added. An entry lists the former in one more attribute, with
 * one escaped name per line, so that a later import can remove them and keep the labels.
 */
public final class ImportedXattrs {
    public static final XattrName LIST = KeptAttributes.IMPORTED;
    /** Starts the names of the attributes that hold the recovery log of release 0.7.0. They have the labels of other files, so only uid 0 may read them. */
    public static final String LOG_PREFIX = "trusted.nokv.displaced.";

    private ImportedXattrs() {}

    /** Returns the attributes of a source together with their list. */
    public static List<Xattr> withList(List<Xattr> imported) {
        List<Xattr> all = new ArrayList<>(imported.stream().filter(xattr -> !xattr.name().equals(LIST)).toList());
        if (!all.isEmpty()) {
            all.add(new Xattr(LIST,
                    String.join("\n", all.stream().map(xattr -> KeptAttributes.lineOf(xattr.name())).sorted().toList())
                            .getBytes(UTF_8)));
        }
        return all;
    }

    /** Returns the stored attributes that no source has written. */
    public static List<Xattr> labels(List<Xattr> stored) {
        return KeptAttributes.custom(stored).stream().filter(xattr -> !isLog(xattr)).toList();
    }

    static boolean isLog(Xattr xattr) {
        return xattr.name().escaped().startsWith(LOG_PREFIX);
    }
}
