package io.nokv.load.list;

import io.nokv.fsmeta.api.FileType;
import io.nokv.load.input.Cells;
import io.nokv.load.input.InputOptions;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parser for file types and permissions. The field {@code mode} is decimal, as in SQL, unless its values show that they are octal. */
final class ModeValues {
    private static final int PERMISSION_BITS = 07777;
    private static final Pattern SYMBOLIC = Pattern
            .compile("([-dlpscb]?)([-r][-w][-xsS][-r][-w][-xsS][-r][-w][-xtT])[+.@]?");
    private static final Pattern OCTAL = Pattern.compile("(0o)?[0-7]{1,7}");
    /** Values such as 644 and 100755. Read as decimal they would be modes that nobody uses. */
    private static final Pattern CLEARLY_OCTAL = Pattern.compile("[67][0-7][0-7]|555|1[02][0-7]{4}");

    private final InputOptions options;
    private final boolean octal;
    private final boolean isRadixKnown;
    /** The latest valid text and its meaning. Most rows of a list repeat the mode of the previous row. */
    private @Nullable Parsed latest;

    private record Parsed(String text, boolean alwaysOctal, long mode, @Nullable FileType type) {}

    /**
     * @param sample the first values of the column {@code mode}
     * @param decimal whether the file is known to have decimal modes
     */
    ModeValues(InputOptions options, List<Object> sample, boolean decimal) {
        this.options = options;
        List<String> texts = sample.stream().map(value -> Cells.text(value).strip()).distinct().toList();
        boolean allOctalDigits = texts.stream().noneMatch(text -> text.contains("8") || text.contains("9"));
        boolean showsDecimal = decimal || !allOctalDigits
                || texts.stream().anyMatch(text -> isUsual(text, 10) && !isUsual(text, 8));
        boolean showsOctal = texts.stream().anyMatch(text -> isUsual(text, 8) && !isUsual(text, 10));
        boolean hasClearText = sample.stream()
                .anyMatch(value -> !(value instanceof Number)
                        && CLEARLY_OCTAL.matcher(Cells.text(value).strip()).matches());
        this.octal = (hasClearText && allOctalDigits && !decimal) || (showsOctal && !showsDecimal);
        this.isRadixKnown = octal || showsDecimal;
    }

    /** Returns whether digits stand for a mode that is in common use: the owner can read, and no class has more rights than the one before it. */
    private static boolean isUsual(String digits, int radix) {
        if (!digits.matches(radix == 8 ? "0*[0-7]{3,6}" : "[1-9]\\d{2,4}")) {
            return false;
        }
        int mode = Integer.parseInt(digits, radix);
        int owner = (mode >> 6) & 7;
        int group = (mode >> 3) & 7;
        int other = mode & 7;
        return owner >= 4 && (group == 0 || group >= 4) && (other == 0 || other >= 4) && (group & ~owner) == 0
                && (other & ~group) == 0
                && ((mode & 07000) == 0 || (owner & 1) == 1) && Set.of(0, 04, 010, 012).contains(mode >> 12);
    }

    /** Returns whether modes without a leading zero are read as octal. */
    boolean isOctal() {
        return octal;
    }

    static FileType type(Object value) {
        FileType type = typeOf(Cells.text(value).strip().toLowerCase(Locale.ROOT));
        if (type == null) {
            throw InvalidValue.expected("one of " + Arrays.toString(FileType.values()), value);
        }
        return type;
    }

    private static @Nullable FileType typeOf(String name) {
        return switch (name) {
            case "file", "f", "-", "regular", "regular file", "regular empty file" -> FileType.FILE;
            case "directory", "d", "dir", "folder" -> FileType.DIRECTORY;
            case "symlink", "l", "link", "symbolic link" -> FileType.SYMLINK;
            case "fifo", "p" -> FileType.FIFO;
            case "socket", "s" -> FileType.SOCKET;
            case "char_device", "c", "character special file" -> FileType.CHAR_DEVICE;
            case "block_device", "b", "block special file" -> FileType.BLOCK_DEVICE;
            default -> null;
        };
    }

    /**
     * Sets the mode of an entry, and returns the type that the value includes, or null.
     *
     * @param alwaysOctal whether the value is of the field {@code permissions}
     */
    @Nullable
    FileType read(Object value, boolean alwaysOctal, PathEntry entry) {
        String text = Cells.text(value).strip();
        if (value instanceof Number) {
            return parse(value, text, alwaysOctal, entry);
        }
        if (text.endsWith("+")) {
            entry.set(EntryField.UNKNOWN_ACL, 1);
        }
        Parsed parsed = latest;
        if (parsed == null || parsed.alwaysOctal != alwaysOctal || !parsed.text.equals(text)) {
            FileType type = parse(value, text, alwaysOctal, entry);
            parsed = new Parsed(text, alwaysOctal, entry.get(EntryField.MODE, 0), type);
            latest = parsed;
        }
        entry.set(EntryField.MODE, parsed.mode);
        return parsed.type;
    }

    private @Nullable FileType parse(Object value, String text, boolean alwaysOctal, PathEntry entry) {
        Matcher symbolic = SYMBOLIC.matcher(text);
        if (symbolic.matches()) {
            entry.set(EntryField.MODE, bits(symbolic.group(2)));
            return typeOf(symbolic.group(1));
        }
        boolean written = !(value instanceof Number);
        long mode;
        if (alwaysOctal || octal || (written && text.startsWith("0"))) {
            if (!OCTAL.matcher(text).matches()) {
                throw InvalidValue.expected("permissions such as 0644 or rw-r--r--", value);
            }
            mode = Long.parseLong(text.replace("o", ""), 8);
        } else if (written && CLEARLY_OCTAL.matcher(text).matches()) {
            throw new InvalidValue(
                    Cells.show(value) + " looks octal, but other values of the column are decimal; write 0"
                            + text + ", or use " + options.example("map", "permissions=mode"));
        } else if (written && !isRadixKnown && isUsual(text, 8)) {
            throw new InvalidValue(Cells.show(value) + " can be octal or decimal; write 0" + text + " or 0"
                    + Integer.toOctalString(Integer.parseInt(text)) + ", or use "
                    + options.example("map", "permissions=mode"));
        } else {
            mode = NumberValues.integer(value, 0, 0177777, false);
        }
        entry.set(EntryField.MODE, mode & PERMISSION_BITS);
        int typeBits = (int) (mode >>> 12);
        FileType type = typeBits < 16 ? typeOf(String.valueOf("?pc?d?b?f?l?s???".charAt(typeBits))) : null;
        if (typeBits != 0 && type == null) {
            throw InvalidValue.expected("a mode with the bits of a known file type", value);
        }
        return type;
    }

    private static long bits(String symbols) {
        long mode = 0;
        for (int i = 0; i < 9; i++) {
            char c = symbols.charAt(i);
            if (Character.isLowerCase(c)) {
                mode |= 0400 >> i;
            }
            if ("sStT".indexOf(c) >= 0) {
                mode |= 04000 >> (i / 3);
            }
        }
        return mode;
    }
}
