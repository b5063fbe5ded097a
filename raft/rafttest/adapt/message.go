package adapt

import (
	"reflect"

	"6.824/raft"
)

// Messages returns a function that converts an ApplyMsg of type M to ours, or an error if M is not
// like the course's.
func Messages[M any]() (convert func(M) raft.ApplyMsg, err error) {
	fields, err := Fields[M, raft.ApplyMsg]("Command", "CommandIndex")
	if err != nil {
		return nil, err
	}
	if _, ok := reflect.TypeFor[M]().FieldByName("CommandValid"); ok {
		return fields, nil
	}
	return func(m M) raft.ApplyMsg { // of 2017 or earlier
		msg := fields(m)
		msg.CommandValid = !msg.SnapshotValid
		if msg.SnapshotValid {
			msg.SnapshotIndex = msg.CommandIndex
		}
		return msg
	}, nil
}
