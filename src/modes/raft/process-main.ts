import { runNode } from '../../runtime/process/run-node.ts'
import { raft } from './mode.ts'

runNode(raft)
