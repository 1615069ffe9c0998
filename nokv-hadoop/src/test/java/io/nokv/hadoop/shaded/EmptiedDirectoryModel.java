package io.nokv.hadoop.shaded;

import static io.nokv.hadoop.shaded.NameCall.DONE;
import static io.nokv.hadoop.shaded.NameCall.MISSING;

/** The expected state of a directory whose only file comes and goes, while the directory gains and loses an owner, a mode and a quota. */
final class EmptiedDirectoryModel {
    static final String DIRECTORY = "team";
    static final String FILE = DIRECTORY + "/only";
    static final String DEFAULT_PROTECTION = "755 0";
    static final int QUOTA_BYTES = 1_000;

    /** {@link NameCall#MISSING} while the directory does not exist. */
    private String protection = MISSING;
    private boolean hasQuota;
    private boolean hasFile;

    private boolean exists() {
        return !protection.equals(MISSING);
    }

    void setQuota() {
        hasQuota = true;
    }

    /** Applies a call, and returns the result that the client must get. A writer creates parents, and writes atomically. */
    String apply(NameCall call, NameCall.Client client) {
        switch (call.action()) {
            case STAT -> {
                return protection;
            }
            case PROTECT -> protection = call.argument();
            case CREATE -> {
                if (hasQuota && call.argument().length() > QUOTA_BYTES) {
                    return NameCall.OVER_QUOTA;
                }
                protection = exists() ? protection : DEFAULT_PROTECTION;
                hasFile = true;
            }
            case UNLINK -> {
                if (call.name().equals(DIRECTORY) && exists()) {
                    protection = MISSING;
                    hasQuota = false;
                    return DONE;
                }
                if (!hasFile) {
                    return MISSING;
                }
                hasFile = false;
                if (client.isS3() && !hasQuota && protection.equals(DEFAULT_PROTECTION)) {
                    protection = MISSING;
                }
            }
            default -> throw new IllegalArgumentException("the model has no " + call);
        }
        return DONE;
    }
}
