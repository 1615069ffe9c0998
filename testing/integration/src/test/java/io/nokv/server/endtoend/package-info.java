/**
 * The only tests of the default tier that run in real time. They must pass on an overloaded machine, so they assert neither a duration nor
 * which node leads.
 */
package io.nokv.server.endtoend;
