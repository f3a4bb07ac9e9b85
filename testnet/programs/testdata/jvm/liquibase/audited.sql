SELECT op, audit.name FROM audit, person WHERE updated_at IS NOT NULL
