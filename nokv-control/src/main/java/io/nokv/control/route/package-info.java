/** Finds the leader of a key's region and calls it. Keys here are keys of the engine. A stale route costs a retry, never a wrong answer. */
package io.nokv.control.route;
