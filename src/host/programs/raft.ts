import { raft } from '../../modes/raft/raft.ts'
import { runNode } from '../main.ts'

runNode(raft)
