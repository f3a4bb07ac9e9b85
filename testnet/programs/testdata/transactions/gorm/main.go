// Command idioms runs the transaction idioms of GORM at a URL. See transactions_test.go.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"
	"gorm.io/gorm/schema"
)

type purchase struct {
	ID   int32
	Item *string // nil violates NOT NULL
}

func item(name string) *purchase { return &purchase{Item: &name} }

func main() {
	db, err := gorm.Open(postgres.Open(os.Args[1]), &gorm.Config{
		Logger: logger.Discard, NamingStrategy: schema.NamingStrategy{SingularTable: true},
	})
	if err != nil {
		log.Fatal(err)
	}
	report := func(err error) { fmt.Println(err != nil) }
	report(db.Create(item("kept: create")).Error)
	report(db.Transaction(func(tx *gorm.DB) error {
		report(tx.CreateInBatches([]*purchase{item("kept: batch"), item("draft")}, 1).Error)
		report(tx.Transaction(func(tx *gorm.DB) error {
			return errors.Join(tx.Create(item("undone: nested")).Error, tx.Create(&purchase{}).Error)
		}))
		var draft purchase
		report(tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&draft, "item = ?", "draft").Error)
		return tx.Model(&draft).Update("item", "kept: update").Error
	}))
	report(db.CreateInBatches([]*purchase{item("undone: batch"), {}}, 1).Error)
	report(db.Transaction(func(tx *gorm.DB) error {
		return errors.Join(tx.Create(item("undone: error")).Error, errors.ErrUnsupported)
	}))
}
