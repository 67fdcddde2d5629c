/** Entry point of a node process in sharded mode. */
import { sharded } from '../../modes/sharded/sharded.ts'
import { runNode } from '../main.ts'

runNode(sharded)
