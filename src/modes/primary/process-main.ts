/** Entry point of a node process in primary mode. */
import { runNode } from '../../runtime/process/run-node.ts'
import { primary } from './mode.ts'

runNode(primary)
