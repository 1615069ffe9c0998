package io.nokv.sql.exec;

import io.nokv.sql.scratch.ScratchSpace;
import io.nokv.sql.temp.TempSchema;

/** The state of a session that its statements read beside the namespace. */
public record Workspace(ScratchSpace scratch, TempSchema temporary, SessionRandom random) {}
