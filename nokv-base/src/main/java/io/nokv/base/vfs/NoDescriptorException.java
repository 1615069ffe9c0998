package io.nokv.base.vfs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;

/** The failure of a call for which the process or the system had no file descriptor. The call had no effect and can be repeated. */
public final class NoDescriptorException extends NokvException {
    private static final long serialVersionUID = 1L;

    public NoDescriptorException(String path, String operation) {
        super(FailureCode.OVERLOADED,
                path + ": " + operation + ": too many open files; raise the limit of the process (ulimit -n)");
    }
}
