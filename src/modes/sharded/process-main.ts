/** Entry point of a node process in sharded mode. */
import { runNode } from '../../runtime/process/run-node.ts'
import { sharded } from './mode.ts'

runNode(sharded)
