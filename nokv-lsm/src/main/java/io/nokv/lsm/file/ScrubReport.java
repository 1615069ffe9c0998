package io.nokv.lsm.file;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of verifying the checksums of stored files. Used by one thread. */
public final class ScrubReport {
    private final Map<String, String> damaged = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();

    /** Runs the verification of one file and records its failure, so that the caller can continue with the next file. */
    public void verify(String file, Runnable verification) {
        try {
            verification.run();
        } catch (NokvException e) {
            failed(file, e);
        }
    }

    /** Records that {@code file} is damaged or unreadable. Rethrows UNSUPPORTED_VERSION, which does not indicate damage. */
    public void failed(String file, NokvException e) {
        if (e.code() == FailureCode.UNSUPPORTED_VERSION) {
            throw e;
        }
        damaged(file, String.valueOf(file.equals(e.file()) ? e.messageWithoutFile() : e.getMessage()));
    }

    /** Records the first damage of {@code file}. */
    public void damaged(String file, String detail) {
        damaged.putIfAbsent(file, detail);
    }

    /** Returns the first damage of each damaged file, sorted by path. */
    public Map<String, String> damaged() {
        return new TreeMap<>(damaged);
    }

    /** Records something that could not be verified and is not known to be damage. */
    public void note(String text) {
        notes.add(text);
    }

    public List<String> notes() {
        return List.copyOf(notes);
    }
}
