package io.nokv.sql.exec;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.sql.temp.TempSchema;

/** The state of a session that its statements read beside the namespace. */
public record Workspace(TemporarySpace scratch, TempSchema temporary, SessionRandom random) {}
