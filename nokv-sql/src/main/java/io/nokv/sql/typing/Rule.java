package io.nokv.sql.typing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The typing rule of a function or an operator. */
@FunctionalInterface
public interface Rule {
    /** Resolves a call, or returns null if the rule does not accept these operands. */
    @Nullable
    Resolution resolve(Resolver resolver, List<Operand> operands);
}
