// A note-taking application that uses GORM.
package main

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

type User struct {
	gorm.Model
	Name     string `gorm:"uniqueIndex;size:50;not null"`
	Password string
	Notes    []Note
}

type Session struct {
	Token     string `gorm:"primaryKey"`
	UserID    uint
	User      User `gorm:"constraint:OnDelete:CASCADE"`
	CreatedAt time.Time
}

type Note struct {
	gorm.Model
	UserID uint `gorm:"index"`
	Text   string
	Tags   []Tag `gorm:"many2many:note_tags"`
}

type Tag struct {
	ID   uint
	Name string `gorm:"unique"`
}

type said struct{ Name, Password, Text string }

var db *gorm.DB

func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

func main() {
	var err error
	db, err = gorm.Open(postgres.Open(""), &gorm.Config{TranslateError: true})
	if err != nil {
		log.Fatal(err)
	}
	// Migrate twice, as an application does when it restarts. The second run must find nothing to
	// change.
	for range 2 {
		if err := db.AutoMigrate(&User{}, &Session{}, &Tag{}, &Note{}); err != nil {
			log.Fatal(err)
		}
	}
	http.HandleFunc("POST /signup", handle(signup))
	http.HandleFunc("POST /login", handle(login))
	http.HandleFunc("GET /notes", handle(user(list)))
	http.HandleFunc("POST /notes", handle(user(write)))
	http.HandleFunc("PUT /notes/{id}", handle(user(edit)))
	http.HandleFunc("DELETE /notes/{id}", handle(user(remove)))
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

type handler func(w http.ResponseWriter, r *http.Request, s said) (int, any, error)

func handle(h handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var s said
		_ = json.NewDecoder(r.Body).Decode(&s)
		status, value, err := h(w, r, s)
		if err != nil {
			status, value = http.StatusInternalServerError, err.Error()
		}
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(value)
	}
}

func signup(_ http.ResponseWriter, _ *http.Request, s said) (int, any, error) {
	err := db.Create(&User{Name: s.Name, Password: hash(s.Password)}).Error
	if errors.Is(err, gorm.ErrDuplicatedKey) {
		return http.StatusConflict, nil, nil
	}
	return http.StatusCreated, nil, err
}

func login(w http.ResponseWriter, _ *http.Request, s said) (int, any, error) {
	var u User
	err := db.Where("name = ? AND password = ?", s.Name, hash(s.Password)).First(&u).Error
	if errors.Is(err, gorm.ErrRecordNotFound) {
		return http.StatusUnauthorized, nil, nil
	} else if err != nil {
		return 0, nil, err
	}
	token := rand.Text()
	http.SetCookie(w, &http.Cookie{Name: "session", Value: token})
	return http.StatusOK, nil, db.Create(&Session{Token: token, UserID: u.ID}).Error
}

func user(h func(u User, r *http.Request, s said) (int, any, error)) handler {
	return func(_ http.ResponseWriter, r *http.Request, s said) (int, any, error) {
		cookie, err := r.Cookie("session")
		if err != nil {
			return http.StatusUnauthorized, nil, nil
		}
		var session Session
		if err := db.Joins("User").First(&session, "token = ?", cookie.Value).Error; err != nil {
			return 0, nil, err
		}
		return h(session.User, r, s)
	}
}

func list(u User, _ *http.Request, _ said) (int, any, error) {
	type row struct {
		ID   uint   `json:"id"`
		Text string `json:"text"`
	}
	var rows []row
	return http.StatusOK, &rows, db.Model(&Note{}).Where("user_id = ?", u.ID).Order("id").Find(&rows).Error
}

func write(u User, _ *http.Request, s said) (int, any, error) {
	n := Note{UserID: u.ID, Text: s.Text, Tags: []Tag{{Name: "tag of " + s.Text}}}
	err := db.Create(&n).Error
	return http.StatusCreated, map[string]uint{"id": n.ID}, err
}

func edit(_ User, r *http.Request, s said) (int, any, error) {
	return http.StatusOK, nil, db.Transaction(func(tx *gorm.DB) error {
		var n Note
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&n, r.PathValue("id")).Error; err != nil {
			return err
		}
		n.Text = s.Text
		return tx.Save(&n).Error
	})
}

func remove(_ User, r *http.Request, _ said) (int, any, error) {
	return http.StatusOK, nil, db.Delete(&Note{}, r.PathValue("id")).Error
}
