package io.nokv.sql.engine;

import io.nokv.sql.plan.PlannedStatement;

/** The arguments of one execution of a plan. */
@SuppressWarnings("ArrayRecordComponent")
record Run(PlannedStatement plan, Object[] parameters, long statementId, long maxRows, long timeoutMillis) {}
