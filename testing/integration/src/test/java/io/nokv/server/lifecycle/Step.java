package io.nokv.server.lifecycle;

/** An action or a check on one cell. */
interface Step {
    void run(Cell cell) throws Exception;
}
