package generals_test

import (
	"testing"

	"6.824/labrpc/labtest"
	"6.824/labrpc/labtest/sim"
	"6.824/main/agreement/generals"
	"6.824/main/agreement/generals/generalstest"
	"6.824/main/agreement/step"
)

var suite = generalstest.Suite(generalstest.Implementation{
	Start: func(p *sim.Process, machine step.Config, c generals.Config) (func(), error) {
		r, err := generals.Start(machine, c)
		if err != nil {
			return nil, err
		}
		p.Serve(r)
		return r.Close, nil
	},
	Ally: func(p *sim.Process, machine step.Config, a generals.Ally) (func(), error) {
		r, err := generals.StartAlly(machine, a)
		if err != nil {
			return nil, err
		}
		p.Serve(r)
		return r.Close, nil
	},
}, labtest.Strict(), labtest.Tiered())

func TestOral(t *testing.T)           { suite.Test(t) }
func TestSigned(t *testing.T)         { suite.Test(t) }
func TestOralTraitors(t *testing.T)   { suite.Test(t) }
func TestSignedTraitors(t *testing.T) { suite.Test(t) }
func TestSilentTraitors(t *testing.T) { suite.Test(t) }
func TestLateTraitors(t *testing.T)   { suite.Test(t) }
func TestThird(t *testing.T)          { suite.Test(t) }
func TestTooFewRounds(t *testing.T)   { suite.Test(t) }
func TestTwoGenerals(t *testing.T)    { suite.Test(t) }
