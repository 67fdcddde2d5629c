/** Entry point of a Dynamo node's OS process. */
import { runNode } from '../../runtime/process/run-node.ts'
import { dynamo } from './mode.ts'

runNode(dynamo)
