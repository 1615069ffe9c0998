package io.nokv.load.tree;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.load.posix.FileStatus;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The evidence by which a stored entry is recognized as a file of the source. The constants are in the order of their strength, which is stored. */
public enum FileIdentity {
    /** The inode number and the birth time. The number alone is not enough, because file systems reuse it. */
    BIRTH(1),
    /** The inode number and the attributes, on a file system without birth times. */
    INODE(2),
    /** The attributes alone, for an entry that an earlier release or a listing has written. */
    ATTRIBUTES(3);

    public static final int INODE_OFFSET = 2;
    public static final int KEY_BYTES = 2 + 3 * Long.BYTES + 3 * Integer.BYTES;
    /** The suffixes under which vim, Emacs and JetBrains' editors keep the old file while they save. */
    private static final Pattern BACKUP_SUFFIX = Pattern.compile("(?:\\.~\\d+~|~|___jb_old___)\\z");

    private final int code;

    FileIdentity(int code) {
        this.code = code;
    }

    /** Returns the strongest evidence that a stored entry has. */
    public static FileIdentity of(Attributes stored) {
        return stored.facts().inode() == 0 ? ATTRIBUTES : stored.facts().birthNs() == 0 ? INODE : BIRTH;
    }

    public static FileIdentity ofKey(byte[] key) {
        return Arrays.stream(values()).filter(kind -> kind.code == key[0]).findFirst().orElseThrow();
    }

    /** Returns {@link #KEY_BYTES} that are equal for entries with the same evidence of this kind. */
    public ByteWriter key(Attributes of) {
        ByteWriter out = new ByteWriter().u8(code).u8(of.type().code())
                .u64(this == ATTRIBUTES ? 0 : of.facts().inode());
        return this == BIRTH
                ? out.u64(of.facts().birthNs()).u64(0).u32(0).u32(0).u32(0)
                : out.u64(of.size()).u64(of.mtimeNs()).u32(of.mode()).u32(of.uid()).u32(of.gid());
    }

    /** Returns whether a stored entry is known to stand for a file. */
    public static boolean isSame(Attributes stored, @Nullable FileStatus file) {
        SourceFacts facts = stored.facts();
        if (file == null || facts.inode() == 0 || facts.inode() != file.inode() || stored.type() != file.type()) {
            return false;
        }
        return facts.birthNs() != 0
                ? facts.birthNs() == file.birthNs()
                : stored.size() == file.size() && stored.mtimeNs() == file.mtimeNs() && stored.mode() == file.mode()
                        && stored.uid() == file.uid() && stored.gid() == file.gid();
    }

    /** Returns the path of the file whose backup an editor would keep at {@code path}, or an empty string if it is no such name. */
    public static String originalOf(String path) {
        if (!path.endsWith("~") && !path.endsWith("_")) {
            return "";
        }
        String original = BACKUP_SUFFIX.matcher(path).replaceFirst("");
        String name = original.substring(original.lastIndexOf('/') + 1);
        return original.equals(path) || name.isEmpty() || name.equals(".") || name.equals("..") ? "" : original;
    }
}
