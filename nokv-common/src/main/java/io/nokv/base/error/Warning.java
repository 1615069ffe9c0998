package io.nokv.base.error;

/** A warning that a command prints after its work. */
public record Warning(WarningCode code, String text) {}
