package io.nokv.sql.mount;

/** A relational node that returns the rows of its only input. The mount analysis looks through it. */
public interface SameRows {}
