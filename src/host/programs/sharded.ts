import { sharded } from '../../modes/sharded/sharded.ts'
import { runNode } from '../main.ts'

runNode(sharded)
