/** Entry point of a Dynamo node's OS process. */
import { dynamo } from '../../modes/dynamo/dynamo.ts'
import { runNode } from '../main.ts'

runNode(dynamo)
