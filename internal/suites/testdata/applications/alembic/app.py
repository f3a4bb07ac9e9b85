"""A note-taking application that uses Flask and SQLAlchemy."""
import os

from flask import Flask, abort, g, jsonify, request
from models import Note, Session, User, engine
from sqlalchemy import select
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session as Database
from werkzeug.security import check_password_hash, generate_password_hash

app = Flask(__name__)


@app.before_request
def begin():
    g.db = Database(engine)
    token = request.cookies.get("session")
    g.user = token and g.db.scalar(select(User).join(Session).where(Session.token == token))
    if request.path.startswith("/notes") and not g.user:
        abort(401)


@app.teardown_request
def end(error):
    g.db.close()


@app.post("/signup")
def signup():
    g.db.add(User(name=request.json["name"], password=generate_password_hash(request.json["password"])))
    try:
        g.db.commit()
    except IntegrityError:
        abort(409)
    return {}, 201


@app.post("/login")
def login():
    user = g.db.scalar(select(User).where(User.name == request.json["name"]))
    if not user or not check_password_hash(user.password, request.json["password"]):
        abort(401)
    session = Session(user=user)
    g.db.add(session)
    g.db.commit()
    answer = jsonify({})
    answer.set_cookie("session", str(session.token))
    return answer


@app.get("/notes")
def notes():
    return [{"id": note.id, "text": note.text} for note in g.user.notes]


@app.post("/notes")
def write():
    note = Note(user=g.user, text=request.json["text"])
    g.db.add(note)
    g.db.commit()
    return {"id": note.id}, 201


@app.put("/notes/<int:id>")
def edit(id):
    g.db.get_one(Note, id, with_for_update=True).text = request.json["text"]
    g.db.commit()
    return {}


@app.delete("/notes/<int:id>")
def delete(id):
    g.db.delete(g.db.get_one(Note, id))
    g.db.commit()
    return {}


app.run(port=int(os.environ["PORT"]))
