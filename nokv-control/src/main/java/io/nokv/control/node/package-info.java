/**
 * The control plane on every node. Start at {@link io.nokv.control.node.ControlNode}. It sends heartbeats, follows the root's events, carries out
 * operators, checks the clock against other nodes, and runs the coordinator while the node leads the root.
 */
package io.nokv.control.node;
