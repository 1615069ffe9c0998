/**
 * Support for the tests of all modules: {@link io.nokv.testing.Tier} sizes and selects tests, {@link io.nokv.testing.Await} waits for a
 * condition, and {@link io.nokv.testing.Tools} handles missing programs.
 */
package io.nokv.testing;
