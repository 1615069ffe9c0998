/**
 * The program behind {@code ./nokv test}, which runs the compiled tests of all modules in a few long-lived JVMs. Start at
 * {@link io.nokv.testing.runner.TestRunner}.
 */
package io.nokv.testing.runner;
