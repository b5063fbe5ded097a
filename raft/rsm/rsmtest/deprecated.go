package rsmtest

import "6.824/labrpc"

// Deprecated: Use [Replicas.Dialer].
func (rs *Replicas) Ends(client string) []*labrpc.ClientEnd { return rs.Dialer(client).Ends }
