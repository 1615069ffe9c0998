package io.nokv.fsmeta.record;

/** The kinds of rows; the letter is in every key and value and never changes. The drawing is in the package's page. */
public enum RowKind {
    MOUNT_DEFAULTS('_'), USER('A'), INDEX_BUILD('B'), EXTENT('C'), DENTRY('D'), OPENINGS('E'), FENCE('F'), GRANT('G'),
    SESSION_FILE('H'),
    INODE('I'), JOB_LEASE('J'), SOURCE('i'), JOURNAL('j'), LOCKS('K'),
    SESSION('L'), HOLD('k'),
    MOUNT('M'), ANCHOR('N'),
    OPEN_FILE('O'), LINK_NAME('P'), QUOTA('Q'),
    REQUEST('R'),
    DIRECTORY('S'), USAGE('U'), SNAPSHOT('V'), XATTR('X'), INDEX_ENTRY('Y'),
    RESERVATION('T'), USAGE_COUNTER('W'), COUNTER_LIST('Z'), VIEW('v'), BLOB('b'), CONTENT('c'), DROP('d'),
    HORIZON('h'), PINNED_BLOB('p'), RELEASED_BLOB('r'), TOTALS('t'), UPLOAD('u'), COLUMN_INDEX('y'),
    BLOB_OWNER('o'), RESTORE('e'), SNAPSHOT_SCHEDULE('s'), SNAPSHOT_TOTALS('w'), EXACT_SNAPSHOTS('x'),
    POSTGRES_MODE('m'), DRAFT('f'), VERSION_LEASE('l'),
    RECORDED_PATH('g'), TABLE('a'), TABLE_DATA('z'), PATCH('q'), HISTORY_MARK('n'), MIGRATION('^'),
    LEASE_FLAG(']'), CLOSED_VERSIONS('['), OVERLAY('`'), RETIRED_LABEL('{');

    private final int letter;

    RowKind(char letter) {
        this.letter = letter;
    }

    public int letter() {
        return letter;
    }

    /** Null when no kind has this letter. */
    public static RowKind ofLetter(int letter) {
        return switch (letter) {
            case '[' -> CLOSED_VERSIONS;
            case '`' -> OVERLAY;
            case '{' -> RETIRED_LABEL;
            case ']' -> LEASE_FLAG;
            case '^' -> MIGRATION;
            case '_' -> MOUNT_DEFAULTS;
            case 'A' -> USER;
            case 'B' -> INDEX_BUILD;
            case 'C' -> EXTENT;
            case 'D' -> DENTRY;
            case 'E' -> OPENINGS;
            case 'F' -> FENCE;
            case 'G' -> GRANT;
            case 'H' -> SESSION_FILE;
            case 'I' -> INODE;
            case 'J' -> JOB_LEASE;
            case 'i' -> SOURCE;
            case 'K' -> LOCKS;
            case 'L' -> SESSION;
            case 'M' -> MOUNT;
            case 'N' -> ANCHOR;
            case 'O' -> OPEN_FILE;
            case 'P' -> LINK_NAME;
            case 'Q' -> QUOTA;
            case 'R' -> REQUEST;
            case 'S' -> DIRECTORY;
            case 'U' -> USAGE;
            case 'V' -> SNAPSHOT;
            case 'X' -> XATTR;
            case 'Y' -> INDEX_ENTRY;
            case 'T' -> RESERVATION;
            case 'W' -> USAGE_COUNTER;
            case 'Z' -> COUNTER_LIST;
            case 'j' -> JOURNAL;
            case 'v' -> VIEW;
            case 'b' -> BLOB;
            case 'c' -> CONTENT;
            case 'd' -> DROP;
            case 'e' -> RESTORE;
            case 'o' -> BLOB_OWNER;
            case 's' -> SNAPSHOT_SCHEDULE;
            case 'w' -> SNAPSHOT_TOTALS;
            case 'x' -> EXACT_SNAPSHOTS;
            case 'm' -> POSTGRES_MODE;
            case 'f' -> DRAFT;
            case 'l' -> VERSION_LEASE;
            case 'g' -> RECORDED_PATH;
            case 'h' -> HORIZON;
            case 'k' -> HOLD;
            case 'p' -> PINNED_BLOB;
            case 'r' -> RELEASED_BLOB;
            case 't' -> TOTALS;
            case 'u' -> UPLOAD;
            case 'y' -> COLUMN_INDEX;
            case 'a' -> TABLE;
            case 'z' -> TABLE_DATA;
            case 'q' -> PATCH;
            case 'n' -> HISTORY_MARK;
            default -> null;
        };
    }
}
